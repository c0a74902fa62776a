package variables

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// Edit is a change to galeratop's option file. The journal of a rolling restart stores it.
type Edit struct {
	Name   string `json:"name"`
	Value  string `json:"value,omitempty"`
	Remove bool   `json:"remove,omitempty"`
}

func (e Edit) String() string {
	if e.Remove {
		return "remove " + e.Name + " from " + settings.OwnFile
	}
	return "write " + e.Name + " = " + e.Value + " into " + settings.OwnFile
}

// File is what an edit does to the option files of one node.
type File struct {
	Node string // ID
	// Refusal is why the edit cannot be made, or nil. Own is nil if the files were not read.
	Refusal *actions.Refusal
	Own     *host.OwnFile

	text          settings.Own
	before, after settings.FileSetting // what all files together say
}

// Files has one File for each node of an order.
type Files []*File

// The codes of a File's refusal.
const (
	codeUnwritable = "file-unwritable"
	codeOverridden = "overridden"
	codeRejected   = "rejected-by-preflight"
)

// Writable reports whether galeratop may write its file on all hosts. The value may still be refused.
func (fs Files) Writable() bool { return len(fs) > 0 && fs.WhyUnwritable() == "" }

// WhyUnwritable returns why galeratop may not write its file on some host, or "".
func (fs Files) WhyUnwritable() string {
	for _, f := range fs {
		if f.Refusal != nil && f.Refusal.Code == codeUnwritable {
			return f.Refusal.Text
		}
	}
	return ""
}

// Overriders returns the files that would override a line for a setting in the other files, each with its node.
func (fs Files) Overriders(s *model.Snapshot, name string) (files []string) {
	for _, f := range fs {
		n := s.Node(f.Node)
		if f.Own == nil || n == nil {
			continue
		}
		if later := f.Own.Overrider(name); later != "" {
			files = append(files, later+" on "+n.Name)
		} else if f.Own.Text.Decides(name) {
			files = append(files, settings.OwnFile+" on "+n.Name)
		}
	}
	return files
}

// Manager returns the program that manages the option files on any of the hosts, and the file that shows it.
func (fs Files) Manager() (name, sign string) {
	for _, f := range fs {
		if f.Own != nil && f.Own.Manager != "" {
			return f.Own.Manager, f.Own.ManagerSign
		}
	}
	return "", ""
}

// ReadFiles reads the hosts of an order's nodes, and has preflight judge what the order would make of their files.
func ReadFiles(ctx context.Context, r *actions.Runner, o Order) Files {
	ctx, cancel := context.WithTimeout(ctx, actions.InspectTimeout)
	defer cancel()
	subject := o.subject()
	nodes := settingNodes(galera.ClusterOf(r.Latest(), o.Node), subject)
	files := make(Files, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() { files[i] = readFile(ctx, r, n, subject.edit(n)) })
	}
	all.Wait()
	return files
}

func readFile(ctx context.Context, r *actions.Runner, n *model.Node, e Edit) *File {
	f := &File{Node: n.ID}
	own, written, err := readOwn(ctx, r.Hosts(), n)
	if err != nil {
		f.Refusal = actions.NewRefusal(codeUnwritable, n.Name+": "+model.Printable(err.Error(), 300))
		return f
	}
	f.Own = own
	option := f.apply(e, written)
	if later := own.Overrider(e.Name); later != "" && !e.Remove {
		why := later + " on " + n.Name + " is read later, and would override the value. Change it there"
		f.Refusal = actions.NewRefusal(codeOverridden, why)
		return f
	}
	f.Refusal = judgeStart(ctx, r, n, e, option)
	return f
}

// readOwn returns galeratop's option file of a node, and what all its option files say.
func readOwn(ctx context.Context, hosts *inventory.Hosts, n *model.Node) (*host.OwnFile, *host.FileOptions, error) {
	if hosts.Transport.InContainer() {
		return nil, nil, errors.New("a file that is written in a container does not last")
	}
	name, facts := hosts.Of(n)
	own, err := host.ReadOwnFile(ctx, hosts.Transport, name, facts)
	if transport.KindOf(err) == transport.Denied {
		return nil, nil, errors.New(`sudo does not allow it; see "sudoers for option files" in galeratop help`)
	}
	if err != nil {
		return nil, nil, err
	}
	written := host.ReadFileOptions(ctx, hosts.Transport, name, facts)
	if !written.Known() {
		return nil, nil, errors.New(written.Unknown)
	}
	return own, &written.Value, nil
}

// apply makes the new text. It returns the option that stands for the result on a command line, or "".
func (f *File) apply(e Edit, written *host.FileOptions) (option string) {
	others := written.Values // what the files would say without ours
	if f.Own.Text.Decides(e.Name) && f.Own.Overrider(e.Name) == "" {
		others = written.Earlier // the last value is our own
	}
	f.before = settings.FileSettingOf(written.Values, e.Name)
	f.text = f.Own.Text.With(e.Name, e.Value, others[settings.ProviderList])
	f.after = settings.FileSetting{Read: true, Set: true, Value: e.Value}
	if e.Remove {
		f.text, f.after = f.Own.Text.Without(e.Name, others[settings.ProviderList]), settings.FileSettingOf(others, e.Name)
	}
	if settings.IsOption(e.Name) {
		return settings.ProviderList + "=" + cmp.Or(f.text.List(), others[settings.ProviderList])
	}
	if !f.after.Set {
		return ""
	}
	name, value := settings.OptionFor(e.Name, f.after.Value, nil)
	return name + "=" + value
}

// judgeStart asks preflight about the node's next start, with the option behind those of its files.
func judgeStart(ctx context.Context, r *actions.Runner, n *model.Node, e Edit, option string) *actions.Refusal {
	hosts := r.Hosts()
	reading := hosts.InspectWith(ctx, n, option, r.Options.Clock)
	if reading.Start == nil || reading.Start.NotResolved != "" {
		return actions.NewRefusal(codeUnwritable, n.Name+": its server cannot be asked whether it accepts the value")
	}
	_, configured := hosts.Of(n)
	started := configured.WithUnit(&reading.State.Unit.Value)
	setsIt := func(argument string) bool { return settings.Sets(strings.TrimPrefix(argument, "--"), e.Name) }
	switch a, _, _ := settings.AssignmentOf(n, e.Name); {
	case started.DefaultsFile != configured.DefaultsFile:
		why := n.Name + " is started with " + started.DefaultsFile + ": set defaults_file in config.toml"
		return actions.NewRefusal(codeUnwritable, why)
	case e.Remove:
	case slices.ContainsFunc(started.Arguments, setsIt):
		return actions.NewRefusal(codeOverridden, "the command line in the unit of "+n.Name+" would override the value")
	case a.Origin == model.OriginPersisted:
		return actions.NewRefusal(codeOverridden, "mysqld-auto.cnf of "+n.Name+" would override the value: RESET PERSIST it")
	}
	order := actions.HostOrder{ID: service.Restart, Node: n.ID, Hosts: hosts, Readings: []*inventory.Reading{reading}}
	found := service.MayStart(r.Latest(), order)
	dependsOnGroup := found.Code == service.CodeNoPrimary || found.Code == service.CodeCannotJoin
	if (found.Verdict == actions.Failed && !dependsOnGroup) || found.Code == preflight.ReasonOptionInDoubt {
		return actions.NewRefusal(codeRejected, n.Name+" might not start again: "+found.Evidence)
	}
	return nil
}

// changes reports whether the edit leaves the file other than it is.
func (f *File) changes(e Edit) bool {
	if e.Remove {
		return f.Own.Text.Has(e.Name)
	}
	isSaid := f.before.Set && settings.Equivalent(e.Name, f.before.Value, e.Value)
	return !isSaid || (f.Own.Text.Has(e.Name) && f.text.List() != f.Own.Text.List())
}

// reverse returns the edit that takes another back.
func (f *File) reverse(name string) Edit {
	if f.Own.Text.Has(name) {
		return Edit{Name: name, Value: f.before.Value}
	}
	return Edit{Name: name, Remove: true}
}
