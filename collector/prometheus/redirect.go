package prometheus

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/galeratop/galeratop/model"
)

const maxRedirects = 5

// redirectError is a redirect that led to no answer.
type redirectError struct{ to *url.URL }

// Error leaves out credentials and the query, which may hold a token.
func (e *redirectError) Error() string {
	return "it redirects to " + model.Printable(e.to.Scheme+"://"+e.to.Host+e.to.EscapedPath(), 200)
}

// post sends a form, and sends it again where the server redirects it to itself. net/http would drop the form on 301 and
// 302, and give the credentials to other ports and to subdomains.
func (s *Server) post(ctx context.Context, address string, form url.Values) (*http.Response, error) {
	for redirects := 0; ; redirects++ {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, strings.NewReader(form.Encode()))
		if err != nil {
			return nil, err
		}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if s.login != nil {
			s.login(r)
		}
		res, err := s.client.Do(r)
		if err != nil {
			return nil, err
		}
		to, err := res.Location()
		if err != nil || res.StatusCode/100 != 3 {
			return res, nil //nolint:nilerr // without a location it is an ordinary answer
		}
		_ = res.Body.Close()
		switch {
		case !sameServer(r.URL, to):
			return nil, fmt.Errorf("%w, another server: if you trust it, name it in history_url", &redirectError{to})
		case redirects == maxRedirects:
			return nil, fmt.Errorf("%w, again and again", &redirectError{to})
		}
		to.User = nil
		address = to.String()
	}
}

// sameServer reports whether a redirect keeps scheme, host and port, or only turns to HTTPS on the same host.
func sameServer(from, to *url.URL) bool {
	if from.Scheme == "http" && to.Scheme == "https" {
		return strings.EqualFold(from.Hostname(), to.Hostname())
	}
	return from.Scheme == to.Scheme && strings.EqualFold(from.Host, to.Host)
}
