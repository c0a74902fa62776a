package salvage

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/bounded"
)

func TestASmallFileWithMillionsOfTablesIsRefused(t *testing.T) {
	var file bytes.Buffer
	zip := gzip.NewWriter(&file)
	_, err := fmt.Fprintf(zip, `{"format":%q,"version":1,"tables":[%s{}]}`, format, strings.Repeat("{},", mostEntries))
	if err := errors.Join(err, zip.Close()); err != nil {
		t.Fatal(err)
	}
	_, err = Load(&file)
	if _, tooMany := errors.AsType[*bounded.TooManyError](err); !tooMany {
		t.Error(err)
	}
}
