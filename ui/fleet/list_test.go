package fleet

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/ui/console"
)

func BenchmarkRefresh(b *testing.B) {
	for _, n := range []int{100, 1000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			clusters := make([]*Cluster, n)
			for i := range clusters {
				clusters[i] = &Cluster{Name: fmt.Sprint("c", i)}
			}
			l, err := newList(clusters, console.Options{})
			if err != nil {
				b.Fatal(err)
			}
			for _, c := range clusters {
				c.privacy = &l.privacy
			}
			for b.Loop() {
				l.refresh()
			}
		})
	}
}
