package doctor

import (
	"testing"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

func TestTLSIsNotAskedForOverSSH(t *testing.T) {
	sim, err := demo.Start(t.Context(), demo.Options{Nodes: 1, Portless: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sim.Close() }()
	address := sim.Addresses()[0]
	session, err := db.Dial(t.Context(), sim.Driver, address, model.Num{})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	for _, overSSH := range []bool{false, true} {
		d := Doctor{OverSSH: overSSH}
		if got := d.encryption(t.Context(), &server{Session: session}, address); (got.Status == OK) != overSSH {
			t.Errorf("over ssh %v: %+v", overSSH, got)
		}
	}
}
