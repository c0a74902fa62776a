package model

import "testing"

func TestLatencyIsReadAsGaleraPrintsIt(t *testing.T) {
	l, ok := ParseLatency("0.000416226/0.000431326/0.000446425/1.50995e-05/2")
	if !ok || l.Avg != 0.000431326 || l.StdDev != 1.50995e-05 || l.Samples != 2 {
		t.Errorf("%+v %v", l, ok)
	}
	for _, text := range []string{"", "1/2/3/4", "1/2/3/4/x", "1/2/3/4/5/6"} {
		if _, ok := ParseLatency(text); ok {
			t.Errorf("%q is read", text)
		}
	}
}
