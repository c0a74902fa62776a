package draw

import (
	"strings"
	"sync"

	"charm.land/lipgloss/v2"
)

type layoutKind uint8

const (
	layoutText layoutKind = iota
	layoutBox
	layoutRow
	layoutStack
	layoutPlace
)

// layout is all that a block's look depends on, within one theme.
type layout struct {
	Frame
	kind    layoutKind
	content string
	glyphs  *Glyphs
}

// generationBytes is about two screens of nested blocks. The cache holds at most twice that.
const generationBytes = 192 << 10

// blockCache keeps the blocks of recent frames: Lip Gloss measures every cell of every line, and most blocks are the
// same from one frame to the next. A block that is not asked for during one generation is dropped.
type blockCache struct {
	inks map[Style]lipgloss.Style // each role's colour for borders; read-only

	mu         sync.Mutex
	young, old map[layout]Block
	bytes      int
}

func (c *blockCache) ink(st Style) lipgloss.Style {
	if c == nil {
		return lipgloss.NewStyle()
	}
	return c.inks[st]
}

// cached returns the block for key, rendering it if needed. render must return equally wide lines and ask for no block.
func (k Kit) cached(key layout, render func() string) Block {
	c := k.St.blocks
	if c == nil { // no theme yet
		return measured(render())
	}
	key.glyphs = k.G
	c.mu.Lock()
	defer c.mu.Unlock()
	if b, ok := c.young[key]; ok {
		return b
	}
	b, ok := c.old[key]
	if !ok {
		b = measured(render())
	}
	if c.young == nil || c.bytes > generationBytes {
		c.old, c.young, c.bytes = c.young, map[layout]Block{}, 0
	}
	const entryBytes = 160 // so that tiny blocks fill a generation too
	c.young[key] = b
	c.bytes += entryBytes + len(key.content) + len(b.text)
	return b
}

func measured(text string) Block {
	first, _, _ := strings.Cut(text, "\n")
	return Block{text: text, width: lipgloss.Width(first), height: strings.Count(text, "\n") + 1}
}
