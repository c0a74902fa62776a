package service

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
)

var copyTask = func() task {
	change := func(c *hostCase) operations.Change {
		if c.subject.moves {
			return operations.Move(&c.state().Data.Value, c.subject.stamp)
		}
		return operations.Copy(&c.state().Data.Value, c.subject.stamp)
	}
	t := changeTask(change, isCopied, "The copy keeps what an SST would replace.")
	lines, copyData := t.lines, t.run
	t.lines = func(c *hostCase) ([]string, error) {
		data := &c.state().Data.Value
		if data.Reusable != "" {
			return []string{"keep " + data.Reusable + ", which has all its files as they are now"}, nil
		}
		own, err := lines(c)
		if c.subject.moves {
			if !data.Movable() {
				return nil, errors.New("the data of " + c.node.Name + " can no longer be renamed")
			}
			own = []string{"rename the databases into " + c.copyPath() + ", and copy the other files there"}
		}
		if len(data.Elsewhere) > 0 {
			own = append(own, "copy "+humanize.Some(data.Elsewhere)+" too")
		}
		return own, err
	}
	t.run = func(ctx context.Context, w *hostWork) error {
		if w.state().Data.Value.Reusable == "" {
			if err := copyData(ctx, w); err != nil {
				return err
			}
		}
		text := humanize.Join(w.copyText(true), w.ownTables())
		w.leave(actions.LeftItem{
			Parts: []string{w.node.ID + w.copyPath()}, Text: text, Node: w.node.Name,
			Commands: w.state().HowToRead(&w.facts, w.copyPath()),
		})
		return nil
	}
	t.cancellable = true
	return t
}()

// Copies reports whether the first step of a plan copies the data that its start may replace.
func Copies(p *actions.Plan) bool {
	subject, ok := p.Subject.(*hostSubject)
	return ok && subject.row.copies
}

// nothingOutside requires that a copy has all the data, or that a person has taken care of the rest.
func nothingOutside(c *hostCase) actions.Check {
	const text = "the copy has all its data"
	data := &c.state().Data.Value
	switch {
	case len(data.Missed) > 0:
		missed := humanize.Some(data.Missed)
		found := actions.Unproven(text, "galeratop cannot copy "+missed+": copy that by hand")
		found.Waivers = []actions.Waiver{{
			Words: "the rest of " + c.node.Name + " is copied", Risk: "An SST deletes or replaces " + missed + ".",
		}}
		return found.RefusedAs("data-outside")
	case len(data.Elsewhere) > 0:
		return actions.Require(true, text, "it includes "+humanize.Some(data.Elsewhere))
	}
	return actions.Require(true, text, "no option or link puts any outside the data directory")
}

func describeCopy(c *hostCase, p *actions.Plan) {
	data := &c.state().Data.Value
	p.AddEffect(c.copyText(data.Reusable != "" || data.Moved()))
}

const keepCopy = "Keep it while rows may be missing; then remove it with "

// copyText says where the copy is, how large it is, and how it is removed. A copy is named when its step
// starts, so the name of one that does not exist yet is a pattern.
func (c *hostCase) copyText(exists bool) string {
	bytes, measured, _ := dataSize(c.reading())
	data := &c.state().Data.Value
	place, removal := c.copyPath(), "rm -r"
	words := "The copy of %s is in %s, and uses %s. " + keepCopy + "%s."
	if !exists {
		place = strings.Replace(place, c.subject.stamp, "<time>", 1)
		words = "The copy of %s will be in %s, and use %s. " + keepCopy + "%s."
	}
	if data.Container != "" {
		removal = "volume rm"
	}
	if len(data.Elsewhere) > 0 {
		place += " and " + place + ".elsewhere"
	}
	text := fmt.Sprintf(words, c.node.Name, place, sizeText(bytes+data.ElsewhereSize, measured), removal)
	if data.Moved() { // what is left says nothing about the size
		text = "The data of " + c.node.Name + " is kept in " + place + ". " + keepCopy + "rm -r."
	}
	return text
}

// copyPath returns where the plan keeps the data.
func (c *hostCase) copyPath() string {
	if c.subject.moves {
		return c.state().Data.Value.MovePath(c.subject.stamp)
	}
	return c.state().Data.Value.CopyPath(c.subject.stamp)
}

func isCopied(c *hostCase) (actions.Stage, string) {
	to := c.copyPath()
	switch why := c.unfinished(); {
	case why != "" && c.subject.moves:
		return actions.Wrong, humanize.Join(why, "Do not remove "+to+": a part of the data may be only there. "+
			"Run this step again to move the rest.")
	case why != "":
		return actions.Wrong, humanize.Join(why, "A partial copy may be in "+to+", so remove that by hand.")
	}
	return actions.Done, "The data of " + c.node.Name + " is copied to " + to + "."
}
