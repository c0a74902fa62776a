package host

import (
	"bytes"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/certtest"
)

func TestAKeyInACertificateFileStaysOnItsHost(t *testing.T) {
	p, dir := certtest.Issue(t, "db1", time.Now(), nil), t.TempDir()
	unended, _, _ := bytes.Cut(p.PEM(), []byte("-----END"))
	windows := bytes.ReplaceAll(p.PEM(), []byte("\n"), []byte("\r\n"))
	if err := os.WriteFile(dir+"/all.pem", slices.Concat(p.PEM(), unended, p.KeyPEM(t), windows, p.KeyPEM(t)), 0o600); err != nil {
		t.Fatal(err)
	}
	way := fakeHost(t, `"$@" | tee `+dir+`/sent`)
	got := ReadCertificates(t.Context(), way, "db1", Facts{}, dir+"/all.pem")
	sent, err := os.ReadFile(dir + "/sent")
	if err != nil || len(got.Value) != 2 {
		t.Fatalf("%v, %+v", err, got)
	}
	if secret := bytes.Split(p.KeyPEM(t), []byte("\n"))[1]; bytes.Contains(sent, secret) {
		t.Error("the key was sent")
	}
}
