package prometheus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// Server is a Prometheus-compatible server.
type Server struct {
	address string // without user and password
	name    string
	login   func(*http.Request) // nil without credentials
	client  http.Client
}

// New returns the server at a URL, which may include user and password. The error never quotes the URL.
func New(address string) (*Server, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, errors.New("must be an address such as https://prometheus.example:9090")
	}
	user := u.User
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	s := &Server{address: strings.TrimSuffix(u.String(), "/"), name: u.Host}
	s.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // see post
	if user != nil {
		password, _ := user.Password()
		s.login = func(r *http.Request) { r.SetBasicAuth(user.Username(), password) }
	}
	return s, nil
}

// HasCredentials reports whether the URL included credentials.
func (s *Server) HasCredentials() bool { return s.login != nil }

// String returns the server's host and port.
func (s *Server) String() string { return s.name }

const maxResponseBytes = 32 << 20

type response struct {
	Status string `json:"status"`
	Error  string `json:"error"`
	Data   struct {
		Result []row `json:"result"`
	} `json:"data"`
}

type row struct {
	Metric map[string]string `json:"metric"`
	Values []point           `json:"values"`
}

type point struct {
	at    time.Time
	value float64
}

// UnmarshalJSON parses [1772366400.123, "17"]. A value that is not a finite number counts as unknown.
func (p *point) UnmarshalJSON(data []byte) error {
	var at float64
	var value string
	if err := json.Unmarshal(data, &[]any{&at, &value}); err != nil {
		return err
	}
	v, err := strconv.ParseFloat(value, 64)
	if err != nil || math.IsNaN(v) || math.IsInf(v, 0) {
		v = -1
	}
	p.at, p.value = time.UnixMilli(int64(at*1000)), v
	return nil
}

// queryRange evaluates a query over a period.
func (s *Server) queryRange(ctx context.Context, query string, q longterm.Query, step time.Duration) ([]row, error) {
	form := url.Values{
		"query": {query}, "step": {strconv.Itoa(int(step.Seconds()))},
		"start": {strconv.FormatInt(q.From.Unix(), 10)}, "end": {strconv.FormatInt(q.To.Unix(), 10)},
	}
	address := s.address + "/api/v1/query_range"
	res, err := s.post(ctx, address, form)
	if err != nil {
		if failed, ok := errors.AsType[*url.Error](err); ok {
			err = failed.Err // drop the URL
		}
		if errors.Is(err, context.DeadlineExceeded) {
			return nil, fmt.Errorf("no answer in %v", readTimeout)
		}
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	var a response
	err = json.NewDecoder(io.LimitReader(res.Body, maxResponseBytes)).Decode(&a)
	switch {
	case a.Error != "":
		return nil, errors.New(model.Printable(a.Error, 200))
	case res.Request.URL.String() != address && (err != nil || res.StatusCode != http.StatusOK):
		return nil, fmt.Errorf("%w, which does not answer like Prometheus (%s)", &redirectError{res.Request.URL}, res.Status)
	case res.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("it answers %s", res.Status)
	case err != nil:
		return nil, errors.New("it does not answer like Prometheus")
	}
	return a.Data.Result, nil
}
