package config

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
)

const byteOrderMark = "\ufeff"

func toUTF16(text string, order binary.AppendByteOrder) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func TestFilesAsEditorsSaveThemReadLikeCleanOnes(t *testing.T) {
	const cnf = "# ours\n[client]\nhost = db1\nuser = mon\npassword = 'é\u00a0x'\n"
	const toml = "# ours\n[clusters.c]\nseeds = ['db1']\nuser = 'mon'\npassword = 'é\u00a0x'\n"
	check := func(name, file, text string) {
		w := newTestEnv(t)
		w.file(file, text)
		target := w.resolve(Flags{})
		equal(t, name, target.Seeds[0]+" "+target.User+" "+password(t, target), "db1:3306 mon é\u00a0x")
	}
	for name, save := range map[string]func(string) string{
		"BOM":        func(s string) string { return byteOrderMark + s },
		"CR":         strings.NewReplacer("\n", "\r").Replace,
		"CRLF":       strings.NewReplacer("\n", "\r\n").Replace,
		"UTF-16LE":   func(s string) string { return toUTF16(byteOrderMark+s, binary.LittleEndian) },
		"UTF-16BE":   func(s string) string { return toUTF16(byteOrderMark+s, binary.BigEndian) },
		"upper case": strings.NewReplacer("host", "HOST", "user", "User", "password", "PASSWORD", "seeds", "SEEDS").Replace,
	} {
		check(name, ".my.cnf", save(cnf))
		check(name, ".config/galeratop/config.toml", save(toml))
	}
	check("non-breaking spaces", ".my.cnf", strings.NewReplacer(" ", "\u00a0", "\n", "\u00a0\n\u200b").Replace(cnf))
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	for text, parts := range map[string][]string{
		"[clusters.c]\nuser\u00a0= 'a'":                {"config.toml:2", "U+00A0"},
		"[clusters.c]\nuser =\u00a0'a'":                {"config.toml:2", "U+00A0"},
		"[clusters.c]\n\u00a0user = 'a'":               {"config.toml:2", "U+00A0"},
		"[clusters.c]\nport = 1\u00a0":                 {"config.toml:2", "U+00A0"},
		"[clusters.c]\nuser = “a”":                     {"config.toml:2", "U+201C"},
		"[clusters.c]\nuser = '\xe9'":                  {"config.toml:2", "UTF-8"},
		"[clusters.c]\r\nSEEDS = ['a']\r\nusr = 'a'":   {"config.toml:3", "user?"},
		"[clusters.c]\nhost = 'a'":                     {"config.toml:2", "seeds?"},
		"[clusters.c]\nHosts = ['a']":                  {"config.toml:2", "seeds?"},
		toUTF16("[clusters.c]\n", binary.LittleEndian): {"UTF-16"},
	} {
		w := newTestEnv(t)
		w.config(text)
		w.refuses(Flags{}, parts...)
	}
	w := newTestEnv(t)
	w.file(".my.cnf", "[client]\npassword=“a”\n")
	contains(t, strings.Join(w.resolve(Flags{}).Warnings, " "), ".my.cnf:2", "quote")
}
