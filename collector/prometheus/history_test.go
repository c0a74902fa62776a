package prometheus

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// nodes are db1 to db3, as one console sees them.
func nodes() []*model.Node {
	out := modeltest.Healthy(0)
	for i, n := range out {
		n.Address, n.Sample.Server.Hostname = "10.0.0."+string(rune('1'+i))+":3306", n.Name+".shop.example"
	}
	return out
}

func dayOf(nodes []*model.Node, until time.Time) longterm.Query {
	return longterm.Query{From: until.Add(-longterm.Day), To: until, Step: time.Minute, Nodes: nodes}
}

// serve starts a server that answers every query with text, and records the requests.
func serve(t *testing.T, status int, text string) (*Server, *[]*http.Request) {
	t.Helper()
	asked := &[]*http.Request{}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm()
		*asked = append(*asked, r)
		w.WriteHeader(status)
		_, _ = w.Write([]byte(text))
	}))
	t.Cleanup(web.Close)
	s, err := New(strings.Replace(web.URL, "://", "://reader:hunter2@", 1) + "/prometheus/")
	if err != nil {
		t.Fatal(err)
	}
	return s, asked
}

func TestExportersAreMatchedByHost(t *testing.T) {
	known := hostsOf(nodes())
	for instance, want := range map[string]string{
		"db1:9104": "db1:3306", "DB2.shop.example:9104": "db2:3306", "10.0.0.3:9104": "db3:3306", "db1.shop.example": "db1:3306",
		"10.0.0.4:9104": "", "db10:9104": "", "db4:9104": "",
	} {
		if got := known.node(instance); got != want {
			t.Errorf("%s is %q instead of %q", instance, got, want)
		}
	}
	local := nodes()
	for i, n := range local {
		n.Address, n.Sample.Server.Hostname, n.Sample.Server.Incoming = "127.0.0.1:"+string(rune('1'+i)), "box", ""
	}
	known = hostsOf(local)
	if known.node("127.0.0.1:9104") != "" || known.node("box:9104") != "" || known.node("127.0.0.1:2") != "db2:3306" {
		t.Error("three nodes on one host are confused")
	}
}

func TestARealResponseIsParsed(t *testing.T) {
	text, err := os.ReadFile("testdata/prometheus.json")
	if err != nil {
		t.Fatal(err)
	}
	s, asked := serve(t, http.StatusOK, string(text))
	list := nodes()
	for i, n := range list {
		n.Address = "127.131.103.1" + string(rune('1'+i)) + ":13306"
	}
	until := recordedAt
	all, err := s.Read(t.Context(), dayOf(list, until))
	if err != nil {
		t.Fatal(err)
	}
	day := longterm.Minutes(all, list)
	for _, q := range series {
		if v := day.Columns("db1:3306", q.metric, until.Add(-time.Minute), 1, make([]model.Real, 1))[0]; !v.Known {
			t.Errorf("%s is not known", q.name)
		}
	}
	r := (*asked)[0]
	if user, password, _ := r.BasicAuth(); r.URL.Path != "/prometheus/api/v1/query_range" || user != "reader" || password != "hunter2" {
		t.Errorf("asked %s as %s", r.URL.Path, user)
	}
}

func TestErrorsDoNotRevealThePassword(t *testing.T) {
	down, err := New("http://reader:hunter2@127.0.0.1:1/")
	if err != nil {
		t.Fatal(err)
	}
	empty, _ := serve(t, http.StatusOK, `{"status":"success","data":{"result":[]}}`)
	denied, _ := serve(t, http.StatusUnauthorized, "no")
	page, _ := serve(t, http.StatusOK, "<html>")
	wrong, _ := serve(t, http.StatusBadRequest, `{"status":"error","error":"query\u001b[31m too long"}`)
	for want, s := range map[string]*Server{
		"connection refused": down, "no metrics of mysqld_exporter": empty, "401 Unauthorized": denied, "not answer like Prometheus": page, "query": wrong,
	} {
		_, err := s.Read(t.Context(), dayOf(nodes(), time.Now()))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") || strings.ContainsAny(err.Error(), "\x1b\n") {
			t.Errorf("%q instead of %s", err, want)
		}
	}
	for _, address := range []string{"prom:9090", "http://a:hunter2@b c/", "ftp://hunter2@x", ""} {
		if _, err := New(address); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", address, err)
		}
	}
}

// recordedAt is when Prometheus 2.42 with mysqld_exporter 0.14 gave the answer in testdata.
var recordedAt = time.Unix(1797948512, 0)
