package prometheus

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

// redirecting returns a server that redirects queries; it answers like Prometheus at /moved, and with a page at /login.
func redirecting(t *testing.T, status int, to string) *Server {
	t.Helper()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		switch {
		case r.URL.Path == "/login":
			_, _ = io.WriteString(w, "<html>")
		case r.URL.Path != "/moved":
			http.Redirect(w, r, to, status)
		case password == "secret" && r.FormValue("query") == "up":
			_, _ = io.WriteString(w, `{"data":{"result":[{}]}}`)
		}
	}))
	t.Cleanup(web.Close)
	s, err := New(strings.Replace(web.URL, "//", "//reader:secret@", 1))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAQuerySurvivesARedirectOnItsServer(t *testing.T) {
	for _, status := range []int{301, 302, 303, 307, 308} {
		rows, err := redirecting(t, status, "/moved").queryRange(t.Context(), "up", dayOf(nil, time.Now()), time.Minute)
		if err != nil || len(rows) != 1 {
			t.Errorf("%d: %v, %v", status, rows, err)
		}
	}
}

func TestOtherRedirectsAreNamedAndNotFollowed(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("another server was asked") }))
	defer other.Close()
	for _, to := range []string{other.URL + "/?token=secret", "/loop", "/login?token=secret"} {
		_, err := redirecting(t, 307, to).queryRange(t.Context(), "up", dayOf(nil, time.Now()), time.Minute)
		if _, ok := errors.AsType[*redirectError](err); !ok || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", to, err)
		}
	}
}

func TestOnlyTheSameHostIsTheSameServer(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"http://a:9090", "https://a"}: true, {"https://a", "http://a"}: false, {"https://a", "https://b.a"}: false,
		{"http://a", "https://b"}: false, {"https://a", "https://a:444"}: false,
	} {
		from, _ := url.Parse(pair[0])
		to, _ := url.Parse(pair[1])
		if sameServer(from, to) != want {
			t.Errorf("%v: not %v", pair, want)
		}
	}
}
