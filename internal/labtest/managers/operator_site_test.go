package managers

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
)

// operatorSite is a MariaDB of the real mariadb-operator, in a namespace of its own.
type operatorSite struct {
	*testing.T
	namespace string
}

var operatorPods = []string{"db-0", "db-1", "db-2"}

const operatorsMariaDB = `{"apiVersion": "k8s.mariadb.com/v1alpha1", "kind": "MariaDB", "metadata": {"name": "db"},
	"spec": {"replicas": 3, "storage": {"size": "1Gi"}, "galera": {"enabled": true}, "tls": {"enabled": %t}}}`

// Its schedule is only there so that it can be suspended.
const operatorsBackup = `{"apiVersion": "k8s.mariadb.com/v1alpha1", "kind": "PhysicalBackup", "metadata": {"name": "nightly"},
	"spec": {"mariaDbRef": {"name": "db"}, "schedule": {"cron": "0 2 29 2 *", "immediate": true},
	"storage": {"persistentVolumeClaim": {"resources": {"requests": {"storage": "1Gi"}}, "accessModes": ["ReadWriteOnce"]}}}}`

const asRoot = `MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -uroot -N -n`

// newOperatorSite makes one with TLS or without. Only without it do crashed pods regroup before the operator acts.
func newOperatorSite(t *testing.T, tls bool) *operatorSite {
	t.Helper()
	kubeconfig := os.Getenv("GALERATOP_LAB_OPERATOR")
	if kubeconfig == "" {
		t.Skip("mariadb-operator: GALERATOP_LAB_OPERATOR names no kubeconfig of a Kubernetes that runs it")
	}
	t.Setenv("KUBECONFIG", kubeconfig)
	s := &operatorSite{t, "galeratop-" + strings.ToLower(rand.Text()[:6])}
	s.kubectl("create", "namespace", s.namespace)
	t.Cleanup(func() { _, _ = s.try(context.Background(), "", "delete", "namespace", s.namespace, "--wait=false") })
	s.apply(fmt.Sprintf(operatorsMariaDB, tls))
	if !s.within(10*time.Minute, s.healthy) {
		t.Fatal("the cluster does not come up")
	}
	for _, pod := range operatorPods {
		labtest.HasNoTrace(t, pod, s.kubectl("logs", pod, "-c", "mariadb"))
	}
	s.sql("db-0", "CREATE DATABASE shop; CREATE TABLE shop.orders (id varchar(40) PRIMARY KEY)")
	return s
}

func (s *operatorSite) command(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "kubectl", append([]string{"--namespace", s.namespace}, args...)...)
}

func (s *operatorSite) try(ctx context.Context, input string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	var said strings.Builder
	cmd := s.command(ctx, args...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), &said
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("kubectl %s: %w: %s", args, err, &said)
	}
	return strings.TrimSpace(string(out)), nil
}

func (s *operatorSite) kubectl(args ...string) string {
	s.Helper()
	out, err := s.try(s.Context(), "", args...)
	must(s.T, err)
	return out
}

func (s *operatorSite) apply(object string) {
	s.Helper()
	_, err := s.try(s.Context(), object, "apply", "-f", "-")
	must(s.T, err)
}

func (s *operatorSite) shell(pod, script string) (string, error) {
	return s.try(s.Context(), "", "exec", pod, "-c", "mariadb", "--", "sh", "-c", script)
}

func (s *operatorSite) sql(pod, statements string) string {
	s.Helper()
	out, err := s.try(s.Context(), statements, "exec", "-i", pod, "-c", "mariadb", "--", "sh", "-c", asRoot)
	must(s.T, err)
	return out
}

func (s *operatorSite) within(limit time.Duration, done func() bool) bool {
	for end := time.Now().Add(limit); !done(); time.Sleep(5 * time.Second) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

// healthy asks Kubernetes and the servers, and not galeratop.
func (s *operatorSite) healthy() bool {
	const state = `jsonpath={range .items[*]}{.status.readyReplicas}{.status.conditions[?(@.type=="GaleraReady")].status}{end}`
	if ready, _ := s.try(s.Context(), "", "get", "statefulset/db", "mariadb/db", "-o", state); ready != "3True" {
		return false
	}
	const whole = `SELECT GROUP_CONCAT(VARIABLE_VALUE ORDER BY VARIABLE_NAME) FROM information_schema.GLOBAL_STATUS
		WHERE VARIABLE_NAME IN ('wsrep_cluster_size', 'wsrep_local_state_comment')`
	for _, pod := range operatorPods {
		if is, _ := s.shell(pod, asRoot+` -e "`+whole+`"`); is != "3,Synced" {
			return false
		}
	}
	return true
}

// backUp returns when the backup has ended.
func (s *operatorSite) backUp() time.Time {
	s.Helper()
	s.apply(operatorsBackup)
	var ended time.Time
	if !s.within(3*time.Minute, func() bool {
		ended, _ = time.Parse(time.RFC3339, s.kubectl("get", "jobs", "-o", "jsonpath={.items[*].status.completionTime}"))
		return !ended.IsZero()
	}) {
		s.Fatal("the backup does not end")
	}
	return ended
}

const ballast = "/var/lib/mysql/lost+found/ballast" // an SST leaves that directory alone

// fill reports false for a volume that is so large that it may be the disk of its host.
func (s *operatorSite) fill(pod string) bool {
	const mostKiB = 2 << 20
	size, _ := s.shell(pod, "df -k --output=size /var/lib/mysql | tail -n 1")
	if kib, err := strconv.Atoi(size); err != nil || kib > mostKiB {
		return false
	}
	_, _ = s.shell(pod, "mkdir -p /var/lib/mysql/lost+found; cat /dev/zero >"+ballast) // it ends with an error
	return true
}

// makeRoom uses a pod of its own, since no command runs in a container that keeps ending.
func (s *operatorSite) makeRoom(pod string) {
	s.Helper()
	image := s.kubectl("get", "mariadb", "db", "-o", "jsonpath={.spec.image}")
	s.apply(fmt.Sprintf(`{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "broom"}, "spec": {"restartPolicy": "Never",
		"containers": [{"name": "broom", "image": %q, "command": ["rm", "-f", %q],
			"volumeMounts": [{"name": "data", "mountPath": "/var/lib/mysql"}]}],
		"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "storage-%s"}}]}}`, image, ballast, pod))
	s.kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=2m", "pod/broom")
	s.kubectl("delete", "pod", "broom")
}

// write has a client insert rows on each pod until the returned function is called. That gives the rows which each was
// told it has committed.
func (s *operatorSite) write() (end func() map[string][]string) {
	ctx, cancel := context.WithCancel(s.Context())
	confirmed := make([][]string, len(operatorPods))
	var clients sync.WaitGroup
	for i, pod := range operatorPods {
		clients.Go(func() {
			for ctx.Err() == nil {
				script := `for i in $(seq 120); do echo "INSERT INTO shop.orders VALUES ('$0$i'); SELECT '$0$i';"; sleep 0.5; done | ` + asRoot
				cmd := s.command(ctx, "exec", pod, "-c", "mariadb", "--", "sh", "-c", script, rand.Text())
				if out, err := cmd.StdoutPipe(); err == nil && cmd.Start() == nil {
					for lines := bufio.NewScanner(out); lines.Scan(); {
						confirmed[i] = append(confirmed[i], lines.Text())
					}
					_ = cmd.Wait()
				}
				select {
				case <-ctx.Done():
				case <-time.After(10 * time.Second):
				}
			}
		})
	}
	return func() map[string][]string {
		cancel()
		clients.Wait()
		byPod := map[string][]string{}
		for i, pod := range operatorPods {
			byPod[pod] = confirmed[i]
		}
		return byPod
	}
}
