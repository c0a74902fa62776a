package kube

import (
	"bytes"
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// The contexts of the kubeconfig.
const (
	Context        = "lab"     // the current one: the user dba, who has the rights given by Allow
	AdminContext   = "admin"   // may do everything
	ExpiredContext = "expired" // its token is not known
)

// object is a piece of JSON for the API.
type object = map[string]any

// program looks where internal/testkit/lab/kube.sh installs, since those versions fit together, and then on PATH.
func (l *Lab) program(name string) string {
	releases := cmp.Or(os.Getenv("GALERATOP_LAB_RELEASES"), "/var/cache/galeratop-lab")
	for _, file := range []string{filepath.Join(releases, "kube", "bin", name), name} {
		if path, err := exec.LookPath(file); err == nil {
			return path
		}
	}
	l.tb.Fatalf("lab: %s is not installed, and GALERATOP_LAB is set; internal/testkit/lab/kube.sh installs it", name)
	return ""
}

func (l *Lab) file(name, text string) string {
	path := filepath.Join(l.Cluster.Dir, name)
	l.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (l *Lab) freeAddress() string {
	listener, err := new(net.ListenConfig).Listen(l.tb.Context(), "tcp", "127.0.0.1:0")
	l.must(err)
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}

// startAPI starts etcd and the API server, and points kubectl at them.
func (l *Lab) startAPI() {
	store, peer, api := "http://"+l.freeAddress(), "http://"+l.freeAddress(), l.freeAddress()
	_, err := l.Cluster.Daemon(l.program("etcd"), "--data-dir="+l.Cluster.Dir+"/etcd", "--unsafe-no-fsync", "--log-level=warn",
		"--listen-client-urls="+store, "--advertise-client-urls="+store,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	l.must(err)

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	l.must(err)
	der, err := x509.MarshalECPrivateKey(key)
	l.must(err)
	signer := l.file("signer.pem", string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})))
	dba := rand.Text()
	l.url, l.token = "https://"+api, rand.Text()
	_, port, _ := net.SplitHostPort(api)
	output, err := l.Cluster.Daemon(l.program("kube-apiserver"), "--etcd-servers="+store, "--bind-address=127.0.0.1", "--secure-port="+port,
		"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--cert-dir="+l.Cluster.Dir+"/api",
		"--token-auth-file="+l.file("tokens", l.token+",admin,1,system:masters\n"+dba+",dba,2\n"), "--authorization-mode=RBAC",
		"--service-account-key-file="+signer, "--service-account-signing-key-file="+signer, "--service-account-issuer=https://lab.invalid",
		"--service-cluster-ip-range=10.0.0.0/24", "--disable-admission-plugins=ServiceAccount", "--enable-priority-and-fairness=false",
		"--kubelet-preferred-address-types=InternalIP")
	l.must(err)

	const entry = "- {name: %[1]s, context: {cluster: lab, user: %[1]s}}\n"
	l.tb.Setenv("KUBECONFIG", l.file("kubeconfig", fmt.Sprintf("apiVersion: v1\nkind: Config\ncurrent-context: %s\n"+
		"clusters: [{name: lab, cluster: {server: %q, certificate-authority: %q}}]\n", Context, l.url, l.Cluster.Dir+"/api/apiserver.crt")+
		fmt.Sprintf("users: [{name: %s, user: {token: %s}}, {name: %s, user: {token: %s}}, {name: %s, user: {token: old}}]\ncontexts:\n",
			Context, dba, AdminContext, l.token, ExpiredContext)+
		fmt.Sprintf(entry, Context)+fmt.Sprintf(entry, AdminContext)+fmt.Sprintf(entry, ExpiredContext)))
	l.tb.Setenv("PATH", filepath.Dir(l.program("kubectl"))+string(os.PathListSeparator)+os.Getenv("PATH"))

	//nolint:gosec // the lab's own server, on loopback
	l.client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	l.tb.Cleanup(l.client.CloseIdleConnections)
	if err := l.eventually(func() error { return l.try(http.MethodGet, "/readyz", nil, nil) }); err != nil {
		text, _ := os.ReadFile(output)
		l.tb.Fatalf("lab: the API server does not start: %v\n%s", err, text[max(0, len(text)-3000):])
	}
}

// eventually repeats try until it succeeds, for three minutes at most.
func (l *Lab) eventually(try func() error) error {
	for end := time.Now().Add(3 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(end) {
			return err
		}
	}
}

// try sends a request as the administrator. A PATCH is a merge patch. answer may be nil.
func (l *Lab) try(method, path string, body, answer any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(l.tb.Context(), method, l.url+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+l.token)
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := l.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if text, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, text)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}

// create makes an object, and returns its UID.
func (l *Lab) create(path string, o object) string {
	var made struct{ Metadata struct{ UID string } }
	l.must(l.try(http.MethodPost, path, o, &made))
	return made.Metadata.UID
}

// A Right is one rule of a Role. Core resources have the group "".
type Right struct {
	Group     string
	Resources []string
	Verbs     []string
}

// Rights returns the Role of docs/managed.md.
func Rights() []Right {
	follow := []string{"get", "list", "watch"}
	return []Right{
		{"", []string{"pods"}, follow},
		{"", []string{"pods/portforward", "pods/exec"}, []string{"create"}},
		{"", []string{"pods/log", "secrets"}, []string{"get"}},
		{"", []string{"events"}, []string{"list"}},
		{"apps", []string{"statefulsets"}, follow[1:]},
		{"k8s.mariadb.com", []string{"mariadbs"}, follow[1:]},
		{"pxc.percona.com", []string{"perconaxtradbclusters"}, follow[1:]},
		{"k8s.mariadb.com", []string{"backups", "physicalbackups"}, []string{"list"}},
		{"batch", []string{"cronjobs"}, []string{"get"}},
		{"batch", []string{"jobs"}, []string{"list"}},
		{"snapshot.storage.k8s.io", []string{"volumesnapshots"}, []string{"list"}},
		{"pxc.percona.com", []string{"perconaxtradbclusterbackups"}, []string{"list"}},
	}
}

const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/" + Namespace

// Allow gives the user dba the Rights, except for the named resources, and returns when the API server goes by them.
func (l *Lab) Allow(except ...string) {
	l.tb.Helper()
	l.roles++
	marker := "role" + strconv.Itoa(l.roles) // a right to nothing, by which the new Role is recognised
	rules := []object{{"apiGroups": []string{""}, "resources": []string{marker}, "verbs": []string{"get"}}}
	for _, r := range Rights() {
		for _, resource := range r.Resources {
			if !slices.Contains(except, resource) {
				rules = append(rules, object{"apiGroups": []string{r.Group}, "resources": []string{resource}, "verbs": r.Verbs})
			}
		}
	}
	l.must(l.try(http.MethodPut, rbac+"/roles/galeratop", object{"metadata": object{"name": "galeratop"}, "rules": rules}, nil))
	l.must(l.eventually(func() error {
		var review struct{ Status struct{ Allowed bool } }
		asked := object{"user": "dba", "resourceAttributes": object{"namespace": Namespace, "verb": "get", "resource": marker}}
		err := l.try(http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", object{"spec": asked}, &review)
		if err == nil && !review.Status.Allowed {
			return errors.New("the Role has no effect")
		}
		return err
	}))
}
