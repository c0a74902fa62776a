package group

import (
	"slices"
	"strings"
	"time"
)

// roleScan is that of a client whose lookups have become scans.
const roleScan = "scan"

// What a scan of cart_items costs.
const (
	scanRows = 1_240_000
	scanCPU  = 0.55 // seconds
)

// cartLookup returns the place in Templates of the statement whose index a deployment drops.
func cartLookup() int {
	return slices.IndexFunc(Templates, func(t Template) bool { return strings.Contains(t.text, "quantity, price_cents FROM cart_items") })
}

// DropIndex makes so many clients scan cart_items, without a pause. EndIncidents brings the index back.
func (l *threadList) DropIndex(clients int) {
	for range clients {
		l.pin(roleScan, "shop_app")
	}
	l.node.Load.scanning = true
	l.node.IndexEdits = append(l.node.IndexEdits, migration...)
}

const cartItems = "shop.cart_items"

// migration drops a foreign key, and the indexes that served it.
var migration = []IndexEdit{{Table: cartItems, Name: "of_cart"}, {Table: cartItems, Name: "cart"}, {Table: cartItems, Name: "cart_product"}}

func (n *Node) deployed() bool { return slices.Contains(n.IndexEdits, migration[0]) }

func (n *Node) rollBackDeployment() {
	if n.deployed() {
		n.IndexEdits = slices.DeleteFunc(n.IndexEdits, func(edit IndexEdit) bool { return slices.Contains(migration, edit) })
		n.Load.dismissed = 0
	}
}

// PostponeRollback gives somebody who looks into a bad deployment the time to mend it.
func (n *Node) PostponeRollback() {
	if e := n.Engine; n.deployed() {
		e.ScriptResumes = max(e.ScriptResumes, e.Now+5*time.Minute)
	}
}

// moveScanners keeps the scanning clients away while the node is drained or has an index for them.
func (w *workload) moveScanners() {
	n := w.node
	drained := !n.Serving() || (len(n.servers) > 0 && !slices.ContainsFunc(n.servers, (*Server).receives))
	if !drained && !n.hasAdded(cartItems, "cart_id") {
		for ; w.dismissed > 0; w.dismissed-- {
			n.Threads.pin(roleScan, "shop_app")
			w.scanning = true
		}
		return
	}
	for _, t := range slices.Clone(n.Threads.Clients) {
		if t.Role == roleScan && (!t.Running || t.until <= n.Engine.Now) {
			n.Threads.drop(t)
			w.dismissed++
		}
	}
}

// scan ends and starts the scans that are due. They share the cores, and one that is killed is sent again.
func (w *workload) scan() {
	n, e, at := w.node, w.node.Engine, cartLookup()
	clients := 0.0
	for _, t := range n.Threads.Clients {
		if t.Role == roleScan {
			clients++
		}
	}
	cores := min(clients, Cores)
	n.Machine.ServerCores, n.Strain.Cores, n.Strain.Scans = cores, cores*0.8, cores/scanCPU*scanRows
	w.scanning = clients > 0
	for _, t := range n.Threads.Clients {
		if t.Role != roleScan || t.Running && t.until > e.Now {
			continue
		}
		if t.Running {
			done := Templates[at]
			done.Examined, done.Took = scanRows, t.Seconds()*1000
			w.Digests[at].advance(e.Now, &done, 1, 1)
		}
		t.Run("shop", Templates[at].Variants[e.rng.IntN(variantsEach)], "Sending data")
		t.until = e.Now + time.Duration((0.7+0.6*e.rng.Float64())*scanCPU*clients/cores*float64(time.Second))
	}
}
