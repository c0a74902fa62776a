package balancers

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// A procedure of the drill runs in a process of its own, so that it can be killed. Its commands on hosts are run by the drill,
// and go on without it, as they would under a service manager.

const drillOrderVariable = "GALERATOP_TEST_DRILL"

// drillOrder is what that process is to do.
type drillOrder struct {
	Procedure, Config, Hosts string
	DefaultsFiles            map[string]string // by address
}

type hostCall struct {
	Host           string
	Argv           []string
	Stdout, Stderr []byte
	Exit           int
}

func drillAudit() *actions.Audit {
	return &actions.Audit{Path: filepath.Join(os.Getenv("XDG_STATE_HOME"), "audit.jsonl")}
}

// runDrillOrder is the main function of that process.
func runDrillOrder(text string) error {
	var o drillOrder
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		return err
	}
	ctx, a := context.Background(), cli.New(cli.Setup{In: os.Stdin, Out: os.Stdout, Err: os.Stderr})
	target, err := a.Target(ctx, config.Flags{ConfigFile: o.Config, Args: []string{"shop"}, NoDefaults: true})
	if err != nil {
		return err
	}
	hosts := labtest.Hosts(nil)
	hosts.Transport.Through, hosts.DefaultsFile = o.callHost, func(address string) string { return o.DefaultsFiles[address] }
	if o.Procedure == "recover" {
		return a.Recover(ctx, target, hosts, cli.RecoverOptions{}, drillAudit())
	}
	return a.Roll(ctx, target, hosts, cli.RollingOptions{Drain: 5 * time.Second, Settle: 3 * time.Second}, drillAudit())
}

func (o *drillOrder) callHost(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
	call := hostCall{Host: name, Argv: argv}
	body, _ := json.Marshal(call)
	request, _ := http.NewRequestWithContext(ctx, http.MethodPost, o.Hosts, bytes.NewReader(body))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer func() { _ = response.Body.Close() }()
	err = json.NewDecoder(response.Body).Decode(&call)
	_, _ = stdout.Write(call.Stdout)
	_, _ = stderr.Write(call.Stderr)
	return call.Exit, err
}

func (r *round) serveHosts() string {
	ctx, through := r.Context(), labtest.Hosts(r.cluster).Transport.Through
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		var call hostCall
		var stdout, stderr bytes.Buffer
		err := json.NewDecoder(request.Body).Decode(&call)
		if err == nil {
			call.Exit, err = through(ctx, call.Host, call.Argv, &stdout, &stderr)
		}
		if err != nil {
			call.Exit = 127
			stderr.WriteString(err.Error())
		}
		call.Stdout, call.Stderr = stdout.Bytes(), stderr.Bytes()
		_ = json.NewEncoder(w).Encode(call)
	}))
	r.Cleanup(server.Close)
	return server.URL
}

// drillProcess is a procedure with a person at its terminal.
type drillProcess struct {
	*round
	cmd    *exec.Cmd
	person *labtest.Person
	ended  chan error
	killed bool
}

func (r *round) launch(procedure string, p *labtest.Person) *drillProcess {
	o := drillOrder{Procedure: procedure, Config: labtest.Config(r.T, r.cluster, r.front.toml()), Hosts: r.serveHosts()}
	o.DefaultsFiles = map[string]string{}
	for _, n := range r.cluster.Nodes() {
		o.DefaultsFiles[n.Address] = n.DefaultsFile
	}
	order, _ := json.Marshal(o)
	cmd := exec.CommandContext(r.Context(), os.Args[0])
	p.Answers = make(chan string, 100)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), drillOrderVariable+"="+string(order)), p, p
	in, err := cmd.StdinPipe()
	must(r.T, err)
	must(r.T, cmd.Start())
	r.note("%s begins", procedure)
	process := &drillProcess{round: r, cmd: cmd, person: p, ended: make(chan error, 1)}
	go func() { process.ended <- cmd.Wait() }()
	go func(ctx context.Context) {
		for {
			select {
			case line := <-p.Answers:
				time.Sleep(300 * time.Millisecond)
				_, _ = fmt.Fprintln(in, line)
			case <-ctx.Done():
				return
			}
		}
	}(r.Context())
	return process
}

func (p *drillProcess) kill() {
	p.killed = p.cmd.Process.Kill() == nil
	p.note("galeratop is killed: %v", p.killed)
}

// wait reports whether the procedure has come to its end. The person leaves one that gets nowhere, and undoes what is offered.
func (p *drillProcess) wait() bool {
	steps := func() int { return strings.Count(p.person.Text(), "\nDONE") }
	patience := 20 * time.Second // for one that has not begun
	for before := steps(); ; before = steps() {
		select {
		case err := <-p.ended:
			text := p.person.Text()
			unwrapped := strings.ReplaceAll(text, "\n"+strings.Repeat(" ", 13), " ")
			p.heed(strings.Join(regexp.MustCompile(`(?m)^ +(LOST|RISK) .*`).FindAllString(unwrapped, -1), "\n"))
			p.note("RAN %d steps: %v", steps(), err)
			p.Cleanup(func() {
				if p.Failed() {
					p.Log(withoutChecks(text))
				}
			})
			return err == nil
		case <-time.After(patience):
		}
		text := p.person.Text()
		waits := strings.LastIndex(text, "\nWAITING") > max(strings.LastIndex(text, "\nNEXT STEP"), strings.LastIndex(text, "\nASKED"))
		if steps() == before && waits {
			p.note("the person leaves at: %s", labtest.LastLineAfter(text, "WAITING"))
			p.person.Answers <- "q"
		}
		patience = 90 * time.Second
	}
}

// withoutChecks shortens a walkthrough to its steps, results and refusals.
func withoutChecks(text string) string {
	var kept strings.Builder
	for line := range strings.Lines(text) {
		stamped := len(line) > 8 && line[4] == ':' && line[7] == ':'
		if stamped || (!strings.HasPrefix(line, " ") && line != "\n") || strings.Contains(line, "FAILED") {
			fmt.Fprintf(&kept, "%.250s\n", strings.TrimSuffix(line, "\n"))
		}
	}
	return kept.String()
}
