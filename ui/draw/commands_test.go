package draw

import (
	"strings"
	"testing"
)

func TestNumbersAndCommandsSurviveEveryWidth(t *testing.T) {
	const command = "sudo systemctl set-environment 'A=b c' --no-block"
	for width := 20; width < 90; width++ {
		lines := WrapProse("It has 32,767 of 1,000,000 rows, so run "+command+" on db1.", width)
		pasted := strings.ReplaceAll(strings.Join(lines, "\n"), "\\\n", "")
		for _, whole := range []string{"32,767", "1,000,000", command} {
			if !strings.Contains(pasted, whole) {
				t.Errorf("at width %d, want %q unbroken in %q", width, whole, lines)
			}
		}
	}
}
