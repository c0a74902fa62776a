package diagnosis

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/routing"
)

// BenchmarkManyPools times one tick. Ten times the pools should take ten times as long, whatever state they are in.
func BenchmarkManyPools(b *testing.B) {
	for _, shape := range []struct {
		name, servers string
		nodes         change
	}{
		{name: "calm", servers: db1Writes},
		{name: "failing", servers: db2Writes},
		{name: "failback", servers: failback},
		{name: "doors", servers: "db1 down"},
		{name: "foreign", servers: "db1 active 1, old# down"},
		{name: "apart", servers: spread, nodes: db1Alone(model.Primary)},
	} {
		for _, pools := range []int{300, 3000} {
			b.Run(fmt.Sprint(shape.name, "/", pools), func(b *testing.B) {
				lb := byPort("lb", db1Writes)
				for i := range pools {
					servers := strings.ReplaceAll(shape.servers, "#", strconv.Itoa(i))
					lb.Backends = append(lb.Backends, poolOf(fmt.Sprint("p", i), model.PoolWrites, model.CheckPort, servers)...)
				}
				c, d, second := routingCase{balancers: both(lb), nodes: shape.nodes}, NewDiagnosis(), 10
				before := c.after(d, 0, second)
				for ; b.Loop(); second++ {
					routing.Changes(before, c.after(d, second, second+1))
				}
			})
		}
	}
}
