package balancer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/model"
)

// web sends HTTP requests to a balancer. It follows no redirect and uses no proxy, so the password goes nowhere else.
type web struct {
	settings  *Settings
	transport *http.Transport
}

func newWeb(s *Settings) *web {
	return &web{s, &http.Transport{
		DialContext: s.Dial, TLSClientConfig: s.TLS, MaxResponseHeaderBytes: 64 << 10, IdleConnTimeout: time.Minute,
	}}
}

// webAnswer is a response that has been read whole.
type webAnswer struct {
	status   int
	location string
	body     []byte
}

// request asks for Settings.Address with the suffix appended, and sends the form if there is one. A refused login is an error;
// any other status is the caller's to judge.
func (w *web) request(ctx context.Context, method, suffix string, form url.Values) (*webAnswer, error) {
	request, err := http.NewRequestWithContext(ctx, method, w.settings.Address+suffix, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, refusal("the address is no URL")
	}
	if form != nil {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if w.settings.User != "" {
		request.SetBasicAuth(w.settings.User, w.settings.Password())
	}
	response, err := w.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(bounded.Reader(response.Body, maxAnswer))
	switch _, tooLarge := errors.AsType[*bounded.TooLargeError](err); {
	case tooLarge:
		return nil, errTooLong
	case err != nil:
		return nil, err
	case response.StatusCode == http.StatusUnauthorized:
		w.settings.refused(ctx)
		return nil, &Error{Kind: model.FailAccess, Text: "the login is refused: check user and password of this balancer in config.toml"}
	}
	return &webAnswer{response.StatusCode, response.Header.Get("Location"), body}, nil
}

func (w *web) close() { w.transport.CloseIdleConnections() }

var errTooLong = &Error{Kind: model.FailOther, Text: "its answer is larger than the limit of 8 MiB"}
