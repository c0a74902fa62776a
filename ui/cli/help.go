package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/ui/cli/manual"
)

// addHelp replaces cobra's help, which mixes all flags and wraps nothing.
func addHelp(root *cobra.Command) {
	root.SetHelpFunc(func(c *cobra.Command, _ []string) {
		_, _ = io.WriteString(c.OutOrStdout(), helpText(c, proseWidth(c.OutOrStdout())))
	})
	root.SetHelpCommand(&cobra.Command{
		Use:               "help [COMMAND | PAGE | WORDS]",
		Short:             "Print the help of a command, or a page of the manual",
		Example:           "galeratop help emergency\ngaleratop help add a node\ngaleratop help recover.md | less",
		RunE:              runHelp,
		ValidArgsFunction: completeTopic,
	})
}

func runHelp(help *cobra.Command, args []string) error {
	topic := strings.Join(args, " ")
	c, rest, err := help.Root().Find(args)
	isCommand := err == nil && (c.HasParent() || len(rest) == 0)
	// Neither "writes hang" nor "check disk space" is about the command that it begins with, but "check db1" is.
	isQuestion := len(rest) > 1 || (len(rest) == 1 && !looksLikeHost(rest[0]))
	if isCommand && !isQuestion {
		c.InitDefaultVersionFlag()
		return c.Help()
	}
	out := help.OutOrStdout()
	page, isPage := manual.Page(topic)
	switch {
	case topic == connectionKey:
		_, all := flagEntries(help.Root())
		page = "Flags of the console, and of every command that connects:\n" + twoColumns(all, proseWidth(out))
	case topic == commandsTopic:
		page = groupedCommands(help.Root(), proseWidth(out))
	case !isPage:
		return lookUp(help, topic)
	case terminalOf(out) != nil:
		page = manual.Render(page, proseWidth(out))
	}
	return writePaged(help.Context(), out, page)
}

func looksLikeHost(word string) bool { return strings.ContainsAny(word, "0123456789.:/-") }

// lookUp answers words that name no page: a line of an error log, an id, a symptom or a question.
func lookUp(help *cobra.Command, words string) error {
	out := help.OutOrStdout()
	width, hits := proseWidth(out), manual.Search(words)
	rows := manual.Entries(words, "")
	if cause := errorlog.Match(errorlog.Line{Text: words, Level: errorlog.Error}); cause != nil {
		rows = manual.Entries(cause.ID, "reference/causes") +
			"One line can mislead. galeratop logs reads the whole error log.\n\n" + rows
	}
	if rows != "" {
		return writePaged(help.Context(), out, manual.Render(rows, width)+otherHits(hits, width))
	}
	if hits == nil {
		return usage("the manual has nothing on %q; try other words, galeratop help emergency, or a page: %s",
			words, cmp.Or(pageList(help.Root()), "none in this build"))
	}
	symptom := manual.Symptom(words, hits[0].Topic)
	text := bestHit(hits[0], width)
	if symptom != "" {
		text += "\n" + manual.Render(symptom, width)
	}
	if _, err := io.WriteString(out, text+otherHits(hits[1:], width)); err != nil {
		return err
	}
	if symptom == "" && !strings.Contains(words, " ") {
		return usage("") // Scripts tell by the exit code whether a command or a page exists.
	}
	return nil
}

// bestHit shows the beginning of a section, which has its command. With the other hits, that fills about a screen.
func bestHit(h manual.Hit, width int) string {
	const lines = 16
	if h.Item != "" {
		return placeOf(h) + ":\n" + humanize.Hanging("    ", h.Line, width)
	}
	text, isWhole := manual.Opening(h.Topic, width, lines)
	if !isWhole {
		text += "\nThe command in the first line prints the rest.\n"
	}
	return "From " + placeOf(h) + ":\n\n" + text
}

func otherHits(hits []manual.Hit, width int) string {
	const most = 3
	if len(hits) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\nMore:\n")
	for _, h := range hits[:min(len(hits), most)] {
		b.WriteString("  " + placeOf(h) + "\n")
		if h.Item != "" { // The topic of a section is its title already.
			b.WriteString(ansi.Truncate("      "+h.Line, width, "...") + "\n")
		}
	}
	return b.String()
}

func placeOf(h manual.Hit) string {
	switch {
	case h.Item == "":
		return "galeratop help " + h.Topic
	case h.Topic == "":
		return h.Item
	}
	return h.Item + ", in " + h.Topic
}

// writePaged uses the pager for a text that is longer than the terminal. Without one that starts, it prints the text.
func writePaged(ctx context.Context, out io.Writer, text string) error {
	pager, set := os.LookupEnv("PAGER")
	if !set {
		pager = "less -R"
	}
	words, terminal := strings.Fields(pager), terminalOf(out)
	if terminal != nil && len(words) > 0 {
		_, height, err := term.GetSize(terminal.Fd())
		c := exec.CommandContext(context.WithoutCancel(ctx), words[0], words[1:]...) //nolint:gosec // the user's own
		c.Stdin, c.Stdout, c.Stderr = strings.NewReader(text), out, out
		if err == nil && height > 0 && strings.Count(text, "\n") >= height && c.Start() == nil {
			return c.Wait()
		}
	}
	_, err := io.WriteString(out, text)
	return err
}

// pageTopics returns what to type after "help" for each page: a command hides the page of its name.
func pageTopics(root *cobra.Command) []string {
	pages := manual.Pages()
	for _, c := range root.Commands() {
		if i := slices.Index(pages, c.Name()); i >= 0 {
			pages[i] += ".md"
		}
	}
	return pages
}

func pageList(root *cobra.Command) string { return strings.Join(pageTopics(root), ", ") }

// proseWidth is the width of a terminal, as far as lines stay readable, and 80 elsewhere.
func proseWidth(out io.Writer) int {
	if f := terminalOf(out); f != nil {
		if width, _, err := term.GetSize(f.Fd()); err == nil && width > 0 {
			return min(max(width, 50), 120)
		}
	}
	return 80
}

func helpText(c *cobra.Command, width int) string {
	var b strings.Builder
	section := func(title, body string) {
		if body != "" {
			b.WriteString(title + ":\n" + body + "\n")
		}
	}
	for _, p := range paragraphs(c) {
		b.WriteString(reflow(p, width) + "\n")
	}
	own, connection := flagEntries(c)
	section("Usage", indented(synopsis(c)))
	section("Examples", indented(c.Example))
	if page := pageOf(c); page != "" {
		section("Manual", indented("galeratop help "+page+" shows it at work, and how to read the output."))
	}
	if c.HasParent() {
		section("Commands", twoColumns(commandEntries(c), width))
	} else {
		b.WriteString(briefCommands(c, width))
	}
	section("Flags", twoColumns(own, width))
	if connection = slices.DeleteFunc(connection, isRare); len(connection) > 0 {
		more := "galeratop help connection has the others: TLS, sockets and option files."
		section("Connection flags", twoColumns(connection, width)+indented(more))
	}
	if !c.HasParent() && len(manual.Pages()) > 0 {
		b.WriteString("The manual: galeratop help README lists its pages.\n\n")
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// isRare reports whether a connection flag is left to "help connection".
func isRare(e helpEntry) bool {
	usual := []string{"-h,", "-P,", "-u,", "-p,", "--ssh", "--via", "--kube", "--client-defaults-file"}
	return !slices.Contains(usual, strings.Fields(e.term)[0])
}

func paragraphs(c *cobra.Command) []string {
	return strings.Split(strings.TrimSpace(cmp.Or(c.Long, c.Short+".")), "\n\n")
}

func synopsis(c *cobra.Command) string {
	var lines []string
	if c.Runnable() {
		lines = append(lines, c.UseLine())
	}
	if c.HasAvailableSubCommands() {
		lines = append(lines, c.CommandPath()+" COMMAND [flags]")
	}
	return strings.Join(lines, "\n")
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(text, "\n", "\n  ") + "\n"
}

// reflow wraps a paragraph of a description. One that starts with a tab has commands to copy, and stays as it is.
func reflow(paragraph string, width int) string {
	if strings.HasPrefix(paragraph, "\t") {
		return paragraph + "\n"
	}
	if list := listEntries(paragraph); list != nil {
		return twoColumns(list, width)
	}
	return humanize.Hanging("", paragraph, width)
}

// helpEntry is a line of a list in the help or the man page.
type helpEntry struct{ term, meaning string }

// listEntries reads a paragraph whose lines are "  term  meaning". Prose has no entries.
func listEntries(paragraph string) (list []helpEntry) {
	if !strings.HasPrefix(paragraph, "  ") {
		return nil
	}
	for line := range strings.Lines(paragraph) {
		name, meaning, _ := strings.Cut(strings.TrimSpace(line), "  ")
		list = append(list, helpEntry{name, strings.TrimSpace(meaning)})
	}
	return list
}

func commandEntries(c *cobra.Command) (list []helpEntry) {
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			list = append(list, helpEntry{sub.Name(), sub.Short})
		}
	}
	return list
}

func flagEntries(c *cobra.Command) (own, connection []helpEntry) {
	add := func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		spelling, meaning, preset := describeFlag(f)
		if preset != "" {
			meaning += " (default " + preset + ")"
		}
		if _, connects := f.Annotations[connectionKey]; connects {
			connection = append(connection, helpEntry{spelling, meaning})
		} else {
			own = append(own, helpEntry{spelling, meaning})
		}
	}
	c.LocalFlags().VisitAll(add)
	c.InheritedFlags().VisitAll(add)
	return own, connection
}

// describeFlag leaves out a default that is the zero value.
func describeFlag(f *pflag.Flag) (spelling, meaning, preset string) {
	value, meaning := pflag.UnquoteUsage(f)
	spelling = "--" + f.Name
	if f.Shorthand != "" {
		spelling = "-" + f.Shorthand + ", " + spelling
	}
	switch {
	case value == "":
	case f.NoOptDefVal != "":
		spelling += "[=" + value + "]"
	default:
		spelling += " " + value
	}
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
		preset = f.DefValue
	}
	return spelling, meaning, preset
}

// twoColumns gives the terms at most a third of the width. A longer one gets a line of its own.
func twoColumns(list []helpEntry, width int) string {
	column := 0
	for _, e := range list {
		if len(e.term) <= width/3 {
			column = max(column, len(e.term))
		}
	}
	var b strings.Builder
	for _, e := range list {
		if len(e.term) > column {
			b.WriteString(indented(e.term))
			e.term = ""
		}
		b.WriteString(humanize.Hanging(fmt.Sprintf("  %-*s  ", column, e.term), e.meaning, width))
	}
	return b.String()
}
