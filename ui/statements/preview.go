package statements

import (
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// previewHeight returns the height of the preview under a list: 0 on small screens or without a selection. It does not
// depend on the row, so the list does not jump.
func previewHeight(selected bool, height int) int {
	if !selected || height < 24 {
		return 0
	}
	return min(height/3, 14)
}

// fitPreview truncates or pads a preview to height.
func fitPreview(e *console.Env, lines []string, width, height int) []string {
	if height == 0 {
		return nil
	}
	if len(lines) > height {
		lines = append(lines[:height-1:height-1], e.Line(width).To(1).Put(e.St.Dim, e.G.Ellipsis+" Enter shows all of it").String())
	}
	return e.Fit(lines, width, height)
}

// threadPreview renders the selected thread's statement, state and blocker.
func threadPreview(e *console.Env, t *threads.Thread, width, height int) []string {
	if height == 0 || t == nil {
		return nil
	}
	d := &detail{key: t.Key(), node: t.Node, process: *t.Process, trx: t.Trx, wait: t.Wait, blocks: t.Blocks}
	return fitPreview(e, append(d.textLines(e, width), d.head(e, width)...), width, height)
}
