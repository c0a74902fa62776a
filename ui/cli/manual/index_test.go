package manual

import (
	"os"
	"slices"
	"testing"
)

func TestEveryTaskLeadsToASection(t *testing.T) {
	Files = os.DirFS("../../..")
	sections := parts()
	for topic := range tasksByTopic() {
		if !slices.ContainsFunc(sections, func(p part) bool { return p.topic() == topic }) {
			t.Errorf("tasks.txt or the table of symptoms names %s, which is no section", topic)
		}
	}
}
