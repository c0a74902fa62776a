package variables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

// Edit is a change to the option files. The journal of a rolling restart stores it.
type Edit struct {
	Name   string `json:"name"`
	Value  string `json:"value,omitempty"`
	Remove bool   `json:"remove,omitempty"` // from galeratop's own files

	moves bool  // see Order.Move
	back  *said // what an undo puts back
}

// said is what the line in effect says of a setting; see settings.Line.Says.
type said struct {
	text  string
	isSet bool
	file  string
}

func (s said) equals(other said) bool { return s.text == other.text && s.isSet == other.isSet }

func (e Edit) String() string {
	switch {
	case e.moves:
		return "move the values of galeratop's option file to the lines that it hides"
	case e.back != nil:
		return "put the old " + e.Name + " back into the option files"
	case e.Remove:
		return "remove " + e.Name + " from galeratop's option file"
	}
	return "write " + e.Name + " = " + e.Value + " into the option files"
}

// File is what an edit does to the option files of one node.
type File struct {
	Node    string           // ID
	Refusal *actions.Refusal // why the edit cannot be made, or nil

	isOptional    bool // the node is outside the Primary Component, and is left out if its files cannot be changed
	edit          Edit
	manager       host.Manager
	files         *host.OptionFiles
	facts         host.Facts
	rewrites      []settings.Rewrite
	before, after said
	line          settings.Line // that is in effect afterwards
	start         string        // the value that the server makes of that line; "" if it does not tell
}

// Files has one File for each node of an order.
type Files []*File

// The codes of a File's refusal.
const (
	codeUnwritable = "file-unwritable"
	codeOverridden = "overridden"
	codeRejected   = "rejected-by-preflight"
	codeLimited    = "value-limited"
)

// Writable reports whether galeratop may change the files on all hosts. The value may still be refused.
func (fs Files) Writable() bool { return len(fs) > 0 && fs.WhyUnwritable() == "" }

// WhyUnwritable returns why galeratop may not change the files on some host, or "".
func (fs Files) WhyUnwritable() string {
	for _, f := range fs {
		if f.Refusal != nil && f.Refusal.Code == codeUnwritable && !f.isOptional {
			return f.Refusal.Text
		}
	}
	return ""
}

// Manager returns the program that manages option files on any of the hosts.
func (fs Files) Manager() (m host.Manager) {
	for _, f := range fs {
		m = cmp.Or(m, f.manager)
	}
	return m
}

// ReadFiles reads the hosts of an order's nodes, and has preflight judge what the order would make of their files.
func ReadFiles(ctx context.Context, r *actions.Runner, o Order) Files {
	ctx, cancel := context.WithTimeout(ctx, actions.InspectTimeout)
	defer cancel()
	subject, s := o.subject(), galera.ClusterOf(r.Latest(), o.Node)
	running := settingNodes(s, subject)
	nodes := slices.Concat(running, subject.outsiders(s))
	files := make(Files, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() {
			typed := n
			if i >= len(running) && len(running) > 0 {
				typed = running[0] // a stopped server does not tell the value's type
			}
			files[i] = readFile(ctx, r, n, subject.edit(typed))
			files[i].isOptional = i >= len(running)
		})
	}
	all.Wait()
	return files
}

func readFile(ctx context.Context, r *actions.Runner, n *model.Node, e Edit) *File {
	f := &File{Node: n.ID, edit: e}
	err := f.read(ctx, r.Hosts(), n, e)
	if err == nil {
		f.apply(e)
		err = f.checkOwners()
	}
	if transport.KindOf(err) == transport.Denied {
		err = errors.New(`sudo does not allow it; see "sudoers for option files" in galeratop help`)
	}
	if err != nil {
		f.Refusal = actions.NewRefusal(codeUnwritable, n.Name+": "+model.Printable(err.Error(), 300))
		return f
	}
	if f.Refusal = judgeStart(ctx, r, n, e, f.line.Argument()); f.Refusal == nil && f.line != "" {
		f.start = f.resolved(ctx, r.Hosts(), n, "--"+f.line.Argument()).Value.All[f.option()]
	}
	return f
}

// option returns the name under which the server prints the value of the line.
func (f *File) option() string { return settings.FullName(f.line.Option(), f.files.Table) }

// resolved asks the server, as its own user, what a start with further arguments would give.
func (f *File) resolved(
	ctx context.Context, hosts *inventory.Hosts, n *model.Node, arguments ...string,
) host.Part[host.Effective] {
	name, _ := hosts.Of(n)
	facts := f.facts
	// A limit that this process cannot get would lower other values, whatever the files say.
	facts.Arguments = slices.Concat(arguments, []string{"--open-files-limit=0"})
	return host.ReadEffective(ctx, hosts.Transport, name, facts)
}

// read loads the files that an edit can touch.
func (f *File) read(ctx context.Context, hosts *inventory.Hosts, n *model.Node, e Edit) (err error) {
	if hosts.Transport.InContainer() {
		return errors.New("a file that is written in a container does not last")
	}
	way := hosts.Transport.Bundled()
	name, facts := hosts.Of(n)
	installed, err := host.Installed(ctx, way, name)
	if err != nil {
		return err
	}
	facts.Flavour = cmp.Or(facts.Flavour, installed.Flavour)
	if unit := host.ReadUnit(ctx, way, name, facts); unit.Known() {
		facts.ReadAs, facts.GroupSuffix = unit.Value.User, facts.WithUnit(&unit.Value).GroupSuffix
	}
	f.facts = facts
	if f.files, err = host.ReadOptionFiles(ctx, way, name, facts, installed.Release); err != nil {
		return err
	}
	if f.manager, err = f.files.ManagerOf(""); err != nil {
		return err
	}
	effective := f.resolved(ctx, hosts, n)
	if !effective.Known() {
		return errors.New(effective.Unknown)
	}
	f.files.Table = effective.Value.All
	places := f.files.Of(cmp.Or(e.Name, settings.ProviderList))
	if e.moves {
		for _, p := range f.files.ToMove() {
			places = append(places, f.files.Of(p.Start.Option())...)
		}
	}
	return f.files.LoadFor(places)
}

func (f *File) says(name string) said {
	p, line := f.files.InEffect(name)
	text, isSet := line.Says(name)
	return said{text, isSet, p.File}
}

// apply makes the new texts.
func (f *File) apply(e Edit) {
	name := cmp.Or(e.Name, settings.ProviderList)
	f.before = f.says(name)
	switch p, _ := f.files.InEffect(name); {
	case e.moves:
		f.files.Move()
	case e.Remove:
		f.files.Remove(name)
	case e.back == nil:
		f.files.Set(name, e.Value)
	case !e.back.isSet:
		f.files.Unset(p, name)
	case settings.IsOption(name):
		f.files.Set(name, e.back.text)
	default:
		f.files.Put(p, settings.Line(e.back.text))
	}
	_, f.line = f.files.InEffect(name)
	f.after, f.rewrites = f.says(name), f.files.Rewrites()
}

// checkOwners leaves the files of others alone, and follows the links among the rest.
func (f *File) checkOwners() error {
	for i := range f.rewrites {
		r := &f.rewrites[i]
		if r.File == "" {
			return errors.New("no option file has the setting, and none has an !includedir for a file of ours")
		}
		if settings.IsOurs(r.File) {
			continue
		}
		manager, managerErr := f.files.ManagerOf(r.File)
		file, pathErr := f.files.RealPath(r.File)
		isShipped, packageErr := f.files.IsAsShipped(file, r.Old)
		switch err := cmp.Or(managerErr, pathErr, packageErr); {
		case err != nil:
			return err
		case manager.Name != "":
			return fmt.Errorf("%s manages %s, which needs %s", manager.Name, r.File, shownLines(r.Added))
		case isShipped:
			return fmt.Errorf("%s is still as its package shipped it, and needs %s", r.File, shownLines(r.Added))
		}
		r.File = file
	}
	return nil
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
	setsIt := func(argument string) bool { return settings.Line(strings.TrimPrefix(argument, "--")).Sets(e.Name, nil) }
	switch a, _, _ := settings.AssignmentOf(n, e.Name); {
	case started.DefaultsFile != configured.DefaultsFile:
		why := n.Name + " is started with " + started.DefaultsFile + ": set defaults_file in config.toml"
		return actions.NewRefusal(codeUnwritable, why)
	case e.back != nil: // the server ran with it
		return nil
	case e.Remove, e.moves: // no new value has to win
	case slices.ContainsFunc(started.Arguments, setsIt):
		return actions.NewRefusal(codeOverridden, "the command line in the unit of "+n.Name+" would override the value")
	case a.OverridesFiles():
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
