package managers

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/kube"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// kubeTest is a cluster in Kubernetes, and the snapshots that a console of it would get.
type kubeTest struct {
	*kube.Lab
	t         *testing.T
	snapshots <-chan *model.Snapshot
	stop      func()
	always    func(*model.Snapshot) // checks each snapshot that await sees; may be nil
}

func startKube(t *testing.T, shape *kube.Shape) *kubeTest {
	t.Helper()
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	return &kubeTest{Lab: kube.Start(t, shape, 3), t: t}
}

func (k *kubeTest) watch() {
	k.t.Helper()
	a := cli.New(cli.Setup{Err: io.Discard})
	target, err := a.Target(k.t.Context(), config.Flags{Kube: kube.Target})
	must(k.t, err)
	col := cli.CollectorOf(target)
	_, stop, err := cli.Start(k.t.Context(), col, target, true)
	must(k.t, err)
	k.snapshots, k.stop = col.Snapshots(), func() {
		stop()
		a.Close()
	}
	k.t.Cleanup(k.stop)
}

func (k *kubeTest) await(what string, ok func(*model.Snapshot) bool) *model.Snapshot {
	k.t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; {
		s := <-k.snapshots
		if k.always != nil {
			k.always(s)
		}
		if ok(s) {
			return s
		}
		if time.Now().After(end) {
			k.t.Fatalf("never: %s; the last headline: %s", what, s.Headline.Text)
		}
	}
}

func (k *kubeTest) awaitHealthy() *model.Snapshot {
	k.t.Helper()
	return k.await("all is well", func(s *model.Snapshot) bool {
		return len(s.Nodes) == 3 && !s.Looking && s.Headline.Level <= model.LevelNotice &&
			!slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !n.Synced() || !n.Listed })
	})
}

// coldCheck runs check, and returns its snapshot.
func (k *kubeTest) coldCheck() (*model.Snapshot, program.Outcome) {
	k.t.Helper()
	got := labtest.Command(k.t, "check", "--format=json", "--kube", kube.Target)
	s := &model.Snapshot{}
	if err := json.Unmarshal([]byte(got.Out), s); err != nil {
		k.t.Fatalf("check: %v: %+v", err, got)
	}
	k.keepsSecret("check", got.Out+got.Err)
	return s, got
}

func (k *kubeTest) keepsSecret(where, text string) {
	k.t.Helper()
	if strings.Contains(text, k.Password) || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(k.Password))) {
		k.t.Errorf("the password is in %s", where)
	}
}

// kubectls returns the command line and the environment of each process that runs kubectl for this lab.
func (k *kubeTest) kubectls() (all []string) {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		argv, _ := os.ReadFile(dir + "/cmdline")
		environment, _ := os.ReadFile(dir + "/environ")
		if bytes.Contains(argv, []byte("--namespace="+kube.Namespace)) && bytes.Contains(environment, []byte(k.Cluster.Dir)) {
			all = append(all, string(argv)+string(environment))
		}
	}
	return all
}

// isHealthy tries check and the console, which is then killed.
func (k *kubeTest) isHealthy(kind model.ManagerKind) *model.Snapshot {
	t := k.t
	t.Helper()
	s, got := k.coldCheck()
	if got.Code != 0 || got.Err != "" || len(s.Nodes) != 3 {
		t.Fatalf("check ends with %d and has %d nodes: %s %s", got.Code, len(s.Nodes), s.Headline.Text, got.Err)
	}
	for i, n := range s.Nodes {
		m := n.Manager
		if n.Name != k.Pod(i) || n.Pod == nil || !n.Listed {
			t.Errorf("%s: %+v", k.Pod(i), n)
		}
		if m == nil || m.Kind != kind || m.Member != n.Name || m.Namespace != kube.Namespace || m.Context != kube.Context || !m.InCharge() {
			t.Errorf("%s is managed by %+v", n.Name, m)
		}
	}
	home := t.TempDir()
	must(t, os.WriteFile(home+"/.my.cnf", []byte("[client]\nuser=other\npassword=other\nhost=other.invalid\nport=1\n"), 0o600))
	console := program.InTerminalWith(t, []string{"HOME=" + home, "MYSQL_PWD=other"}, "--kube", kube.Target)
	console.Shows("3 of 3 nodes Synced")
	console.Shows(k.Pod(2))
	if len(k.kubectls()) == 0 {
		t.Error("no kubectl is seen, so none could be seen to stay")
	}
	k.keepsSecret("kubectl's arguments or environment", strings.Join(k.kubectls(), "\n"))
	must(t, console.Cmd.Process.Kill())
	if !testkit.Eventually(func() bool { return len(k.kubectls()) == 0 }) {
		t.Fatalf("left behind: %.70q", k.kubectls()) // without their environment
	}
	return s
}

func TestInKubernetesWithMariaDBOperator(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	k := startKube(t, kube.MariaDBOperator())
	if p := k.isHealthy(model.ManagerMariaDBOperator).Nodes[0].Pod; p.Probe != model.ProbeStartup || p.MemoryLimit.V != 1<<30 {
		t.Errorf("the pod is %+v", p)
	}
	k.watch()
	k.awaitHealthy()
	k.podsComeAndGo()
	k.stop()
	k.aProbeKills()
	k.theOperatorRecovers()
}

func TestInKubernetesWithPerconasOperator(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	k := startKube(t, kube.PerconaOperator())
	if p := k.isHealthy(model.ManagerPerconaOperator).Nodes[0].Pod; p.Probe != "" {
		t.Errorf("a probe that spares an SST counts: %+v", p)
	}
	k.Patch(`{"spec": {"pxc": {"autoRecovery": false}}}`)
	if s, _ := k.coldCheck(); !s.Nodes[0].Manager.Suspended {
		t.Error("autoRecovery: false is not noticed")
	}
	k.rightsAreMissing()
}

func TestInKubernetesWithBitnamisChart(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	k := startKube(t, kube.Bitnami(-1))
	if p := k.isHealthy(model.ManagerBitnami).Nodes[0].Pod; p.Probe != model.ProbeLiveness || p.ProbeLimit != 150*time.Second {
		t.Errorf("the pod is %+v", p)
	}
	for _, wrong := range []struct {
		args []string
		says string
	}{
		{[]string{"--kube=shop/other"}, k.Set},
		{[]string{"--kube", kube.Target, "--context=none"}, "get-contexts"},
		{[]string{"--kube", kube.Target, "--context", kube.ExpiredContext}, "login"},
	} {
		got := labtest.Command(t, append([]string{"check"}, wrong.args...)...)
		if got.Code != program.ExitUnknown || strings.Count(got.Err, "\n") != 1 || !strings.Contains(got.Err, wrong.says) {
			t.Errorf("%v: %+v", wrong.args, got)
		}
	}
	k.watch()
	k.awaitHealthy()
	k.Scale(4)
	k.await("the new pod is a node", func(s *model.Snapshot) bool { return len(s.Nodes) == 4 && s.Nodes[3].Synced() })
	k.Scale(3)
	k.awaitHealthy()
}

// podsComeAndGo breaks the forward to the last pod, and then deletes the pod.
func (k *kubeTest) podsComeAndGo() {
	t := k.t
	k.always = func(s *model.Snapshot) {
		if len(s.Nodes) != 3 || s.Nodes[0].Link == model.LinkDown || s.Nodes[1].Link == model.LinkDown || s.Nodes[2].Elsewhere > 0 {
			t.Fatalf("more than one row suffers, of %d: %s", len(s.Nodes), s.Headline.Text)
		}
	}
	defer func() { k.always = nil }()
	k.BreakForwards(2)
	broken := time.Now()
	k.await("a new connection", func(s *model.Snapshot) bool {
		return s.Nodes[2].Up() && s.Nodes[2].Sample.Server.Connected.After(broken)
	})
	before := k.awaitHealthy().Nodes[2]

	k.Delete(2)
	k.await("the pod is gone", func(s *model.Snapshot) bool { return s.Nodes[2].Pod.Gone && s.Nodes[2].Link == model.LinkDown })
	k.Create(2)
	after := k.awaitHealthy()
	if n := after.Nodes[2]; n.ID != before.ID || n.Sample.Server.Incoming == before.Sample.Server.Incoming {
		t.Errorf("%s at %s came back as %s at %s", before.ID, before.Sample.Server.Incoming, n.ID, n.Sample.Server.Incoming)
	}
	if after.Nodes[0].Sample.Server.Connected.After(broken) {
		t.Error("another node has lost its connection")
	}
}

// aProbeKills looks at a pod whose server is gone, then in CrashLoopBackOff, and then in its next container.
func (k *kubeTest) aProbeKills() {
	t, node := k.t, k.Cluster.Node(2)
	node.Crash()
	if s, _ := k.coldCheck(); s.Nodes[1].Failure == nil || s.Nodes[1].Failure.Kind != model.FailRefused {
		t.Errorf("a closed port reads as %+v", s.Nodes[1].Failure)
	}
	lastWords := time.Now().Format(time.DateTime) + " 0 [ERROR] the last words of the first container\n"
	log, err := os.OpenFile(node.ErrorLog, os.O_APPEND|os.O_WRONLY, 0)
	must(t, err)
	_, err = log.WriteString(lastWords)
	must(t, err)
	must(t, log.Close())
	k.Kill(1, kube.End{ExitCode: 137, Reason: "Error", Probe: "startup"})
	s, _ := k.coldCheck()
	if p := s.Nodes[1].Pod; p.Waiting != "CrashLoopBackOff" || p.LastEnd == nil || p.LastEnd.KilledBy != model.ProbeStartup {
		t.Errorf("the pod is %+v, and ended %+v", p, p.LastEnd)
	}
	for _, state := range []string{"waiting", "running"} {
		if state == "running" {
			k.Restart(1)
			must(t, node.WaitSynced(t.Context()))
		}
		if count := strings.Count(k.bundledLog(1), "the last words of the first container"); count != 1 {
			t.Errorf("%s: the end of the killed server's log is there %d times", state, count)
		}
	}
}

// bundledLog writes a bundle, and returns the log of one pod in it.
func (k *kubeTest) bundledLog(pod int) (log string) {
	t, path := k.t, k.t.TempDir()+"/bundle.tar.gz"
	if got := labtest.Command(t, "bundle", "--kube", kube.Target, "--plain", "-o", path); got.Code != 0 {
		t.Fatalf("bundle: %+v", got)
	}
	packed, err := os.ReadFile(path)
	must(t, err)
	unzipped, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	for files := tar.NewReader(unzipped); ; {
		header, err := files.Next()
		if err != nil {
			return log
		}
		text, err := io.ReadAll(files)
		must(t, err)
		k.keepsSecret(header.Name, string(text))
		if strings.HasSuffix(header.Name, k.Pod(pod)+".log") {
			log = string(text)
		}
	}
}

// theOperatorRecovers starts cold while the operator has scaled the StatefulSet to 0.
func (k *kubeTest) theOperatorRecovers() {
	const history = "8a0f2c1e-0000-11f0-8000-000000000001"
	k.ScaleSet(0)
	for i := range 3 {
		k.Delete(i)
	}
	k.Patch(`{"spec": {"suspend": true}, "status": {"conditions": [{"type": "GaleraReady", "status": "False"},
		{"type": "Ready", "status": "False", "reason": "GaleraNotReady"}],
		"galeraRecovery": {"bootstrap": {"pod": "db-1"},
		"state": {"db-1": {"uuid": "` + history + `", "seqno": -1}}, "recovered": {"db-1": {"uuid": "` + history + `", "seqno": 7}}}}}`)
	s, got := k.coldCheck()
	if len(s.Nodes) != 3 || got.Code == 0 || !s.Nodes[1].Pod.Gone {
		k.t.Fatalf("%d nodes, exit code %d: %s", len(s.Nodes), got.Code, s.Headline.Text)
	}
	want := model.ManagerRecord{History: history, Seqno: model.Num{V: 7, Known: true}, Chosen: true}
	if m := s.Nodes[1].Manager; m == nil || m.Suspended || m.Activity == "" || m.Record == nil || *m.Record != want {
		k.t.Errorf("the manager is %+v", m)
	}
}

func (k *kubeTest) rightsAreMissing() {
	for _, c := range []struct {
		without []string
		account []string
		says    []string
		code    int
	}{
		{[]string{"pods/portforward"}, nil, []string{"create pods/portforward"}, program.ExitUnknown},
		{[]string{"secrets"}, nil, []string{"get secrets"}, program.ExitUnknown},
		{[]string{"secrets"}, []string{
			"--defaults-file",
			program.File(k.t, "my.cnf", "[client]\nuser=mon\npassword=mon\n"),
		}, nil, 0},
		{
			[]string{"pods/exec", "pods/log", "statefulsets", "perconaxtradbclusters"},
			nil,
			[]string{"create pods/exec", "get pods/log", "list statefulsets", "list perconaxtradbclusters"},
			0,
		},
	} {
		k.Allow(c.without...)
		got := labtest.Command(k.t, append([]string{"check", "--kube", kube.Target}, c.account...)...)
		named := !slices.ContainsFunc(c.says, func(right string) bool { return !strings.Contains(got.Err, right) })
		if got.Code != c.code || !named || strings.Count(got.Err, "\n") != len(c.says) {
			k.t.Errorf("without %v: %+v", c.without, got)
		}
	}
}
