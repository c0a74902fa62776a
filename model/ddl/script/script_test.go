package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

var files = map[string]struct{ text, want string }{
	"comments": {"-- a;\n--b;\n# c;\nA /* ; */ 1--1;;\nB", "4 A 1--1|5 B"},
	"quotes":   {"A ';\\';''  -- ' \";\" `;\\`;B", "1 A ';\\';''  -- ' \";\" `;\\`|1 B"},
	"Windows":  {"\ufeffA\r\n b;\r\n\r\nC;\r\n", "1 A b|4 C"},
	"only CR":  {"-- a\rB;", "2 B"},
	"a dump": {
		"/*M!999999\\- enable the sandbox mode */ \n/*!40101 SET a=1 */;\nDELIMITER ;;\n/*!50003 CREATE*/ /*!50003 x; y */;;\nDELIMITER ;\nB;",
		"2 /*!40101 SET a=1 */|4 /*!50003 CREATE*/ /*!50003 x; y */|6 B",
	},
	"a delimiter after a word": {"delimiter $$\r\nA; END$$\nB$$", "2 A; END|3 B"},
	"a column named delimiter": {
		"CREATE TABLE t (\ndelimiter int, event int, begin int);B", "1 CREATE TABLE t ( delimiter int, event int, begin int)|2 B",
	},
	"a body without DELIMITER": {
		"CREATE PROCEDURE p() BEGIN IF a THEN b; END IF; CASE c; END CASE; SET t.end = CASE d END; END;\nBEGIN;B",
		"1 CREATE PROCEDURE p() BEGIN IF a THEN b; END IF; CASE c; END CASE; SET t.end = CASE d END; END|2 BEGIN|2 B",
	},
	"Liquibase": {
		"--liquibase formatted sql\n--changeset a:1\nA\n--rollback X;\n--changeset a:2 endDelimiter:/\nB 1/2\n/\nC",
		"3 A|6 B 1/2|8 C",
	},
}

func TestFilesAreSplitWithTheirLines(t *testing.T) {
	for name, f := range files {
		statements, err := Read(strings.NewReader(f.text))
		var got []string
		for _, s := range statements {
			got, err = append(got, fmt.Sprint(s.Line, " ", s.Text)), errors.Join(err, s.Err)
		}
		if err != nil || strings.Join(got, "|") != f.want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	for text, want := range map[string]error{
		"A 'b; C": ErrUnclosed, "/* A;": ErrUnclosed, "CREATE TRIGGER t BEGIN a; B;": ErrUnclosed,
		"DROP TABLE a_${b}": ErrPlaceholder, "DROP TABLE `${b}`": ErrPlaceholder, "A '${b}'": nil,
		"A\x00": ErrNotText, strings.Repeat(" ", MaxSize+1): ErrTooLarge,
	} {
		statements, err := Read(strings.NewReader(text))
		if err == nil {
			err = statements[0].Err
		}
		if !errors.Is(err, want) {
			t.Errorf("%.40q: %v", text, err)
		}
	}
}

func FuzzSplit(f *testing.F) {
	for _, file := range files {
		f.Add(file.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, last, size := strings.Split(text, "\n"), 1, 0
		for _, s := range Split(text) {
			size += len(s.Text)
			if s.Line < last || size > len(text) || !strings.Contains(lines[s.Line-1], s.Text[:1]) {
				t.Fatalf("%+v", s)
			}
			last = s.Line
		}
	})
}

func TestAFileInUTF16IsReadLikeAnyOther(t *testing.T) {
	got, err := Read(strings.NewReader("\xff\xfeA\x00;\x00\r\x00\n\x00\xe4\x00"))
	if want := []Statement{{Line: 1, Text: "A"}, {Line: 2, Text: "ä"}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
}
