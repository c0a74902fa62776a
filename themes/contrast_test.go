package themes

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// linear is a colour in linear RGB.
type linear [3]float64

func lightOf(c color.Color) linear {
	r, g, b, _ := c.RGBA()
	var out linear
	for i, v := range []uint32{r, g, b} {
		s := float64(v) / 0xffff
		if out[i] = s / 12.92; s > 0.04045 {
			out[i] = math.Pow((s+0.055)/1.055, 2.4)
		}
	}
	return out
}

func (c linear) luminance() float64 { return 0.2126*c[0] + 0.7152*c[1] + 0.0722*c[2] }

func contrast(a, b linear) float64 {
	x, y := a.luminance(), b.luminance()
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

// lab converts to CIELAB.
func (c linear) lab() [3]float64 {
	f := func(v float64) float64 {
		if v > 0.008856 {
			return math.Cbrt(v)
		}
		return 7.787*v + 16.0/116
	}
	x := f((0.4124*c[0] + 0.3576*c[1] + 0.1805*c[2]) / 0.9505)
	y := f(c.luminance())
	z := f((0.0193*c[0] + 0.1192*c[1] + 0.9505*c[2]) / 1.089)
	return [3]float64{116*y - 16, 500 * (x - y), 200 * (y - z)}
}

func distance(a, b linear) float64 {
	x, y := a.lab(), b.lab()
	return math.Hypot(math.Hypot(x[0]-y[0], x[1]-y[1]), x[2]-y[2])
}

// without simulates a missing cone type (Machado et al., 2009).
func (c linear) without(m [3][3]float64) (out linear) {
	for i := range m {
		for j := range c {
			out[i] += m[i][j] * c[j]
		}
		out[i] = min(max(out[i], 0), 1)
	}
	return out
}

var blindness = map[string][3][3]float64{
	"protanopia":   {{0.152286, 1.052583, -0.204868}, {0.114503, 0.786281, 0.099216}, {-0.003882, -0.048116, 1.051998}},
	"deuteranopia": {{0.367322, 0.860646, -0.227968}, {0.280085, 0.672501, 0.047413}, {-0.011820, 0.042940, 0.968881}},
}

// backgrounds are typical terminal backgrounds, keyed by Theme.Light.
var backgrounds = map[bool]color.Color{false: color.Gray{0x1c}, true: color.White}

func TestTextCanBeReadAndStatesDiffer(t *testing.T) {
	for _, name := range Names() {
		theme, err := Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if name == "terminal" || name == "basic" || name == "neutral" {
			continue // the next test has their palettes and backgrounds
		}
		sees := func(r Role) (front, back linear) {
			s := theme.styles[r]
			front, back = lightOf(backgrounds[!theme.Light]), lightOf(backgrounds[theme.Light])
			if s.Foreground != nil {
				front = lightOf(s.Foreground)
			}
			if s.Background != nil {
				back = lightOf(s.Background)
			}
			return front, back
		}
		for _, r := range []Role{Text, Dim, Accent, Title, Key, OK, Notice, Warn, Crit, Bar, BarStrong, Production, Alarm, Alert} {
			front, back := sees(r)
			if c := contrast(front, back); c < 4.5 {
				t.Errorf("%s: %s has a contrast of %.1f", name, roleNames[r], c)
			}
		}
		states := map[string]linear{}
		for _, r := range []Role{OK, Warn, Crit} {
			front, back := sees(r)
			if states[roleNames[r]] = front; theme.styles[r].Background != nil {
				states[roleNames[r]] = back
			}
		}
		for a, x := range states {
			for b, y := range states {
				if a < b && distance(x, y) < 25 {
					t.Errorf("%s: %s and %s are hard to tell apart", name, a, b)
				}
				for kind, m := range blindness {
					if d := distance(x.without(m), y.without(m)); name == "colourblind" && a < b && d < 25 {
						t.Errorf("%s: with %s, %s and %s are hard to tell apart: %.0f", name, kind, a, b, d)
					}
				}
			}
		}
	}
}

// palettes has the 16 colours of terminals as they are installed.
var palettes = map[string][16]uint32{
	"xterm": {
		0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5,
		0x7f7f7f, 0xff0000, 0x00ff00, 0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff,
	},
	"PuTTY": {
		0x000000, 0xbb0000, 0x00bb00, 0xbbbb00, 0x0000bb, 0xbb00bb, 0x00bbbb, 0xbbbbbb,
		0x555555, 0xff5555, 0x55ff55, 0xffff55, 0x5555ff, 0xff55ff, 0x55ffff, 0xffffff,
	},
}

// shown returns a colour as a terminal shows it: bold makes it bright.
func shown(c, otherwise color.Color, bold bool, palette [16]uint32) linear {
	if basic, ok := c.(ansi.BasicColor); ok {
		if bold {
			basic |= 8
		}
		c = ansi.HexColor(fmt.Sprintf("#%06x", palette[basic]))
	}
	return lightOf(cmp.Or(c, otherwise))
}

func TestEveryRoleCanBeReadOnAnUnknownBackgroundAndInSixteenColours(t *testing.T) {
	neutral, _ := Load("neutral")
	dark, _ := Load("dark")
	both := []uint8{0, 255}
	grounds := map[*Theme][]uint8{neutral: both, neutral.InSixteenColours(): both, dark.InSixteenColours(): {0}}
	for theme, greys := range grounds {
		for r := range roles {
			s, least := theme.styles[r], 4.0 // no colour has more than 4.6 on both black and white
			if isFill := r == Border || r == Graph || r >= GraphWrites; isFill {
				least = 1.9
			}
			for terminal, palette := range palettes {
				for _, grey := range greys {
					front := shown(s.Foreground, color.Gray{255 - grey}, s.Bold, palette)
					least := least
					if isVivid := r == Warn || r == Crit || r == Literal; isVivid && theme == neutral {
						least = map[uint8]float64{0: 5.3, 255: 3.75}[grey] // of the 256 colours, none is better on both
					}
					if c := contrast(front, shown(s.Background, color.Gray{grey}, false, palette)); c < least {
						t.Errorf("%s in %s on %d: %s has a contrast of %.1f", theme.Name, terminal, grey, r, c)
					}
				}
			}
		}
	}
}

func TestAFileWithOneColourForGraphsKeepsIt(t *testing.T) {
	theme, err := Parse("dark.toml", []byte("[roles]\ngraph = 75"))
	if err != nil || theme.styles[GraphWrites] != theme.styles[Graph] || theme.InSixteenColours() != theme {
		t.Error(theme, err)
	}
}
