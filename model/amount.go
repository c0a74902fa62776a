package model

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Amount writes a count for people: 36,912, or 235 million.
func Amount[N int64 | float64](count N) string {
	switch n := float64(count); {
	case n >= 1e12:
		return fmt.Sprintf("%.1e", n)
	case n >= 1e9:
		return fmt.Sprintf("%.1f billion", n/1e9)
	case n >= 1e7:
		return fmt.Sprintf("%.0f million", n/1e6)
	}
	return strings.TrimSpace(humanize.Number(int(count), "", ""))
}
