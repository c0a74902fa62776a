package manual

import (
	_ "embed" // for tasks.txt
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/ui/config"
)

// part is the text between two headings.
type part struct {
	page, anchor, title, text string
	parent                    string // is the title of the section or page that it belongs to.
}

func (p part) topic() string { return p.page + "#" + p.anchor }

func (p part) isForDevelopers() bool { return strings.HasPrefix(p.page, "dev/") }

func parts() (all []part) {
	for _, name := range Pages() {
		page, _ := Page(name)
		titles := map[int]string{} // by depth
		for line, h := range outline(page) {
			if h.depth > 0 {
				titles[h.depth] = oneLine(strings.TrimLeft(line, "#"))
				all = append(all, part{page: name, anchor: h.anchor, title: titles[h.depth], parent: titles[h.depth-1]})
			} else if len(all) > 0 {
				all[len(all)-1].text += line
			}
		}
	}
	return all
}

// document is what a search can find: a section, or one flag, key or column.
type document struct {
	Hit
	names   []string // are its title, and the tasks that it serves.
	context string   // is the title above it, and the texts of the links to it.
	body    string
	weight  float64
}

// Most people who ask want to do something. The reference comes first only where no task fits nearly as well.
const (
	weightOfTask   = 1
	weightOfDetail = 0.7
	weightOfItem   = 0.6
)

// itemPages are the pages in which each row that begins with a name is a document, with the noun for such a row.
var itemPages = map[string]string{
	"reference/flags": "Flag", "reference/keys": "Key", "reference/columns": "Column", "reference/checks": "Check",
}

func documents() (all []document) {
	sections, tasks := parts(), tasksByTopic()
	labels := linkLabels(sections)
	for _, p := range sections {
		served := tasks[p.topic()]
		if p.page == index || (p.isForDevelopers() && served == nil) {
			continue
		}
		if noun := itemPages[p.page]; noun != "" {
			all = append(all, items(p, noun)...)
			p.text = itemRow().ReplaceAllString(p.text, "")
		}
		d := document{
			Hit: Hit{Topic: p.topic()}, names: append(served, p.title), weight: weightOfTask,
			context: p.parent + " " + labels[p.anchor], body: oneLine(output().ReplaceAllString(p.text, "")),
		}
		if served == nil {
			d.weight = weightOfDetail
		}
		all = append(all, d)
	}
	return append(all, configKeys()...)
}

//go:embed tasks.txt
var taskList string

// tasksByTopic reads tasks.txt, and adds each symptom to the first section that its row links to.
func tasksByTopic() map[string][]string {
	tasks, topic := map[string][]string{}, ""
	for line := range strings.Lines(taskList) {
		if strings.HasPrefix(line, "\t") {
			tasks[topic] = append(tasks[topic], strings.Split(strings.TrimSpace(line), "; ")...)
		} else {
			topic = strings.TrimSpace(line)
		}
	}
	page, _ := Page(symptoms)
	for line := range strings.Lines(page) {
		if topics := linkedTopics(line); topics != nil && strings.HasPrefix(line, "|") {
			tasks[topics[0]] = append(tasks[topics[0]], strings.Split(cell().FindStringSubmatch(line)[1], ",")...)
		}
	}
	return tasks
}

func linkedTopics(text string) (topics []string) {
	for _, m := range link().FindAllStringSubmatch(text, -1) {
		_, anchor, _ := strings.Cut(m[2], "#")
		topics = append(topics, nameOf(m[2])+"#"+anchor)
	}
	return topics
}

// linkLabels returns the texts of all links by their anchor. They often say a heading in other words.
func linkLabels(sections []part) map[string]string {
	labels := map[string]string{}
	for _, p := range sections {
		for _, m := range link().FindAllStringSubmatch(p.text, -1) {
			_, anchor, _ := strings.Cut(m[2], "#")
			labels[anchor] += " " + m[1]
		}
	}
	return labels
}

var (
	// itemRow matches a row that begins with code, and its first two cells.
	itemRow = lazy.Regexp("(?m)^\\| (`.+?) \\| (.+?) \\|.*\n")
	// output matches a pictured screen or output, which shows the words of every subject.
	output = lazy.Regexp("(?s)```(?:text|console)\n.*?```")
)

func items(p part, noun string) (all []document) {
	for _, row := range itemRow().FindAllStringSubmatch(p.text, -1) {
		name := oneLine(row[1])
		d := item(name, Hit{Item: noun + " " + name, Topic: p.topic(), Line: oneLine(row[2])})
		if p.page == "reference/keys" { // The name of a key, such as Right or End, says nothing of its subject.
			d.names = []string{d.Line}
		}
		all = append(all, d)
	}
	return all
}

func item(name string, h Hit) document {
	return document{Hit: h, names: []string{name, h.Line}, weight: weightOfItem}
}

// configKeys takes the comment above a key, or above its group of keys, as its description.
func configKeys() (all []document) {
	about, used := "", false
	for line := range strings.Lines(config.Sample) {
		if comment, is := strings.CutPrefix(line, "# "); is {
			if used {
				about, used = "", false
			}
			about = strings.TrimSpace(about + " " + comment)
			continue
		}
		used = true
		if m := configKey().FindStringSubmatch(line); m != nil {
			all = append(all, item(m[1], Hit{Item: m[1] + " in config.toml", Line: about}))
		}
	}
	return all
}

var configKey = lazy.Regexp(`^#?(\w+) = `)

// oneLine returns Markdown as one line of text.
func oneLine(text string) string {
	if strings.ContainsAny(text, "[`*\\<") {
		text = markup().ReplaceAllString(link().ReplaceAllString(text, "$1"), "$1$2$3")
	}
	return strings.Trim(strings.Join(strings.Fields(text), " "), " |")
}
