package transport

import (
	"context"
	"strings"
	"sync"
)

// wrapperShells has, by wrapperKey, how many shells an unknown program has been seen to pass its arguments through.
// That is a property of the program, so all copies of a Transport share it.
var wrapperShells sync.Map

type wrapperKey struct{ prefix, host string }

// maxWrapperShells allows for a jump host.
const maxWrapperShells = 2

// wrapperProbe is harmless in any shell, and comes back changed if it is quoted too often or too little.
const wrapperProbe = `a  'b' "c" $0 /*`

func (w Transport) wrapperKey(name string) wrapperKey {
	return wrapperKey{strings.Join(w.Prefix, "\x00"), name}
}

// wrapperLayers returns how often arguments must be quoted for an unknown program, if that has been measured.
func (w Transport) wrapperLayers(name string) (layers int, known bool) {
	if w.tryLayers != nil {
		return *w.tryLayers, true
	}
	stored, _ := wrapperShells.Load(w.wrapperKey(name))
	layers, known = stored.(int)
	return layers, known
}

// measureWrapper finds out how an unknown program, such as a script around ssh, must be given a command that needs
// quotes. If no way works, such commands stay refused.
func (w Transport) measureWrapper(ctx context.Context, name string, argv []string) {
	if _, why := w.escape(name, argv); why == "" || w.program() != unknownProgram || w.Through != nil {
		return
	}
	for layers := range maxWrapperShells + 1 {
		w.tryLayers = &layers
		out, err := w.runOnce(ctx, name, Reading("echo", wrapperProbe))
		if err != nil {
			return
		}
		if strings.TrimSpace(string(out.Stdout)) == wrapperProbe {
			wrapperShells.Store(w.wrapperKey(name), layers)
			return
		}
	}
}

// CheckArgs returns why the prefix cannot pass these arguments on safely, or "".
func (w Transport) CheckArgs(ctx context.Context, name string, argv []string) string {
	w.measureWrapper(ctx, name, argv)
	_, why := w.escape(name, argv)
	return why
}
