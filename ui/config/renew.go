package config

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/textfile"
	"github.com/galeratop/galeratop/ui/pager"
)

// A process may run for months, and what it has read at its start can change: the credentials are read again after a
// server has refused them, and the settings of a watcher when config.toml is saved.

// renewDelays spare a password manager while the account stays locked out.
var renewDelays = backoff.Range{First: 2 * time.Second, Last: 30 * time.Second}

const rereadInterval = 2 * time.Second

// renewal is shared by the copies of a Target.
type renewal struct {
	flags Flags
	env   Env
	load  func() (*document, error)

	mutex    sync.Mutex
	tell     func(string)
	login    *Target       // has the credentials that were read last; nil before that
	running  chan struct{} // closed when the reading of credentials ends; nil if there is none
	due      time.Time     // of the next one
	attempts int           // since the last that has found something new

	file    *document // the last that had no mistake; nil if that is the first
	text    []byte    // of config.toml, when it was last looked at
	checked time.Time
	reading bool
}

// credentials returns the Target that has the newest user, passwords and certificates.
func (t *Target) credentials() *Target {
	if t.renewal == nil {
		return t
	}
	t.renewal.mutex.Lock()
	defer t.renewal.mutex.Unlock()
	if t.renewal.login == nil {
		return t
	}
	return t.renewal.login
}

// renewCredentials reads them again, unless that was done a moment ago. A reading goes on when the context ends.
func (t *Target) renewCredentials(ctx context.Context) {
	r := t.renewal
	if r == nil {
		return
	}
	r.mutex.Lock()
	if r.running == nil && !time.Now().Before(r.due) {
		r.running = make(chan struct{})
		safe.Go(func() { t.readCredentials(context.WithoutCancel(ctx)) })
	}
	running := r.running
	r.mutex.Unlock()
	if running == nil {
		return
	}
	select {
	case <-running:
	case <-ctx.Done():
	}
}

func (t *Target) readCredentials(ctx context.Context) {
	r, before := t.renewal, t.credentials()
	d, err := t.reload()
	if err != nil { // a mistake elsewhere in the file must not keep a password command from running
		r.mutex.Lock()
		d = cmp.Or(r.file, t.doc)
		r.mutex.Unlock()
	}
	fresh, err := resolve(new(r.flags), r.env, d, passwordCommands(unattended(ctx), r.env))
	if err == nil {
		err = t.completeCredentials(ctx, fresh)
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch {
	case err != nil && r.attempts == 0:
		r.tell("a login was refused, and the credentials cannot be read again: " + err.Error())
	case err == nil && !fresh.sameCredentials(before):
		r.login, r.attempts = fresh, -1
		r.tell("a login was refused; the credentials have changed, and were read again")
	}
	r.attempts++
	r.due = time.Now().Add(renewDelays.Delay(r.attempts))
	close(r.running)
	r.running = nil
}

// completeCredentials adds what no file has: a password that was typed, or the account of pods.
func (t *Target) completeCredentials(ctx context.Context, fresh *Target) error {
	if t.typed || fresh.ask {
		fresh.User, fresh.password = t.User, t.password
		return nil
	}
	if t.pods != nil {
		return fresh.takeAccount(ctx, t.pods)
	}
	return nil
}

func (t *Target) sameCredentials(other *Target) bool {
	all := func(of *Target) []string {
		list := []string{of.User, of.password(), of.explainUser, of.tls.fingerprint()}
		if of.explainUser != "" {
			list = append(list, of.explainPassword())
		}
		for _, password := range of.balancerPasswords {
			list = append(list, password())
		}
		return list
	}
	return slices.Equal(all(t), all(other))
}

// Follow returns a function for the settings of config.toml as it is now: rules, accepted findings, headroom,
// on_finding and the times of incidents. That function does not wait for the file. tell gets a line when something was
// read again, or could not be.
func (t *Target) Follow(tell func(string)) func() pager.Settings {
	r := t.renewal
	if r == nil {
		fixed := pager.Settings{Policy: pager.Default, Limits: t.Limits, OnFinding: t.OnFinding}
		return func() pager.Settings { return fixed }
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.tell = tell
	return func() pager.Settings {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if t.doc.path != "" && !r.reading && time.Since(r.checked) >= rereadInterval {
			r.reading = true
			safe.Go(t.rereadFile)
		}
		d := cmp.Or(r.file, t.doc)
		limits := cmp.Or(d.config.Clusters[t.Cluster], &clusterConfig{}).limits(time.Now())
		return pager.Settings{Policy: d.paging().policy(), Limits: limits, OnFinding: d.paging().config.OnFinding}
	}
}

func (t *Target) rereadFile() {
	r := t.renewal
	text, _ := bounded.ReadFile(t.doc.path, textfile.MaxTOML) // reload says why if it cannot be read
	var fresh *document
	var err error
	changed := !bytes.Equal(text, r.text)
	if changed {
		fresh, err = t.reload()
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.checked, r.reading = time.Now(), false
	if changed { // otherwise the clusters of a fleet go on sharing one text
		r.text = text
	}
	switch {
	case err != nil:
		r.tell(err.Error() + "; the earlier settings stay in force")
	case changed:
		r.file = fresh
		r.tell(t.doc.path + " was read again; a change of addresses, host access or balancers needs a restart")
		for _, warning := range fresh.warnings {
			r.tell("warning: " + warning)
		}
	}
}

// resolveRenewably resolves a target that can read its sources again. load reads config.toml.
func resolveRenewably(ctx context.Context, f Flags, env Env, load func() (*document, error)) (*Target, error) {
	d, err := load()
	if err != nil {
		return nil, err
	}
	t, err := resolve(new(f), env, d, passwordCommands(ctx, env))
	if err != nil {
		return nil, err
	}
	now := time.Now()
	t.renewal = &renewal{
		flags: f, env: env, load: load, tell: func(string) {}, due: now.Add(renewDelays.First), text: d.saved, checked: now,
	}
	return t, nil
}

// reload returns config.toml as it is now.
func (t *Target) reload() (*document, error) {
	d, err := t.renewal.load()
	if err == nil && t.Cluster != "" && d.config.Clusters[t.Cluster] == nil { // its name would be taken for a host
		return nil, &Error{Where: t.doc.path, What: "the cluster " + t.Cluster + " is no longer there"}
	}
	return d, err
}
