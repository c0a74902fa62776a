package recovery

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// shop is the application, on both sides of a split.
type shop struct {
	split
	draws
	seed      uint64
	customers []int64 // the first idleCustomers have no old orders
	old       []order
}

const idleCustomers = 2

type order struct {
	id, customer int64 // without a customer, it is a new one's
	mark         string
	number       int
	basket       [][2]int // product and quantity
	refunds      int64    // the id of an earlier order
}

// request is one visit to the shop. After its first error, it does nothing.
type request struct {
	draws
	ctx context.Context
	on  interface {
		ExecContext(context.Context, string, ...any) (sql.Result, error)
	}
	err error
}

// do returns LAST_INSERT_ID() as a driver does, which needs no second statement on the same connection.
func (r *request) do(statement string, args ...any) (id int64) {
	if r.err != nil {
		return 0
	}
	var result sql.Result
	if result, r.err = r.on.ExecContext(r.ctx, r.named(statement), args...); r.err == nil {
		id, r.err = result.LastInsertId()
	}
	return id
}

// place takes its locks in one order, so that clients do not deadlock.
func (r *request) place(o *order) {
	if r.sessions {
		r.do("INSERT INTO sessions VALUES (?, ?) ON DUPLICATE KEY UPDATE data = VALUES(data)",
			mark("visitor", o.number%sessions), o.mark)
	}
	if o.customer == 0 {
		o.customer = r.do("INSERT INTO customer (mark) VALUES (?)", o.mark)
	}
	o.id = r.do("INSERT INTO orders ($customer, mark) VALUES (?, ?)", o.customer, o.mark)
	for _, item := range o.basket {
		if r.stock {
			r.do("UPDATE product SET stock = stock - ? WHERE id = ?", item[1], item[0])
		}
		r.do(insertLine, o.id, item[0], item[1], o.mark)
	}
	const insertAttribute = "INSERT INTO attribute ($order, name, value) VALUES (?, ?, ?)"
	r.do(insertAttribute, o.id, "mail", o.mark+"@example.org")
	r.do(insertAttribute, o.id, "street", o.mark+" road")
	if o.refunds != 0 && r.mention == "attribute" {
		r.do(insertAttribute, o.id, "refunds", o.refunds)
	}
	if o.refunds != 0 && r.mention == "text" {
		r.do("INSERT INTO note ($order, body) VALUES (?, ?)", o.id, fmt.Sprint("refund for order ", o.refunds))
	}
	switch r.invoices {
	case "counter":
		no := r.do("UPDATE counter SET n = LAST_INSERT_ID(n + 1)")
		r.do("INSERT INTO invoice ($order, no) VALUES (?, ?)", o.id, no)
	case "sequence":
		r.do("INSERT INTO invoice ($order, no) VALUES (?, NEXTVAL(invoices))", o.id)
	}
}

const insertLine = "INSERT INTO line ($order, $product, quantity, mark) VALUES (?, ?, ?, ?)"

// edit leaves the quantities, and with them the stock, as they are.
func (r *request) edit(o order, side string) {
	r.do("DELETE FROM line WHERE $order = ?", o.id)
	for _, item := range o.basket {
		r.do(insertLine, o.id, item[0], item[1], o.mark+"-by-"+side)
	}
}

// mark has no digits, which salvage might take for an id.
func mark(kind string, number int) string {
	return kind + "-" + strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, strconv.Itoa(number))
}

// serve has the clients share out the requests.
func (s *shop) serve(n *cluster.Node, count int, handle func(r *request, i int)) {
	db, err := sql.Open("mysql", "lab:lab@unix("+n.Socket+")/app?interpolateParams=true")
	must(s, err)
	defer func() { _ = db.Close() }()
	db.SetMaxIdleConns(s.clients)
	if s.pool == "none" {
		db.SetMaxIdleConns(0)
	}
	errs := make([]error, count)
	var clients sync.WaitGroup
	for client := range s.clients {
		clients.Go(func() {
			for i := client; i < count; i += s.clients {
				errs[i] = s.visit(db, func(r *request) { handle(r, i) })
			}
		})
	}
	clients.Wait()
	for _, err := range errs {
		if err != nil {
			s.Fatalf("the shop does not work on %s: %v", n.Name, err)
		}
	}
}

func (s *shop) visit(db *sql.DB, handle func(*request)) error {
	r := &request{draws: s.draws, ctx: s.Context(), on: db}
	if s.pool != "statement" {
		conn, err := db.Conn(r.ctx)
		if err != nil {
			return err
		}
		defer func() { _ = conn.Close() }()
		r.on = conn
	}
	if !s.transactions {
		handle(r)
		return r.err
	}
	r.do("BEGIN")
	handle(r)
	r.do("COMMIT")
	if r.err != nil { // its locks would stop the other clients
		_, _ = r.on.ExecContext(r.ctx, "ROLLBACK")
	}
	return r.err
}

// newOrders draws orders. Two of fifty name an earlier one: salvage may hold these back, and still reach its share.
func (s *shop) newOrders(kind string, count int) []order {
	random := rand.New(rand.NewPCG(s.seed, uint64(kind[0])<<8|uint64(kind[1])))
	orders := make([]order, count)
	for i := range orders {
		o := order{mark: mark(kind, i), number: i}
		if !s.newCustomers || random.IntN(3) > 0 {
			o.customer = s.customers[idleCustomers+random.IntN(len(s.customers)-idleCustomers)]
		}
		for _, product := range slices.Sorted(slices.Values(random.Perm(products)[:1+random.IntN(3)])) {
			o.basket = append(o.basket, [2]int{product + 1, 1 + random.IntN(3)})
		}
		orders[i] = o
	}
	return orders
}

func (s *shop) sell(n *cluster.Node, orders []order) {
	s.serve(n, len(orders), func(r *request, i int) {
		if i%25 == 24 { // the same client has placed that one, so it has its id
			orders[i].refunds = orders[i-s.clients].id
		}
		r.place(&orders[i])
	})
}

// open writes the past that both sides share.
func (s *shop) open() {
	s.install(s.kept, s.schema())
	s.customers = make([]int64, 10)
	for i := range s.customers {
		id := s.sql(s.kept, "INSERT INTO customer (mark) VALUES ('"+mark("regular", i)+"') RETURNING id")
		s.customers[i], _ = strconv.ParseInt(id, 10, 64)
	}
	s.old = s.newOrders("old", 30)
	s.sell(s.kept, s.old)
}

// trade is what a side does during the split.
func (s *shop) trade(n *cluster.Node, side string, count int) {
	orders := s.newOrders(side, count)
	idle := s.customers[:idleCustomers]
	if s.deletes == side {
		s.serve(n, len(idle), func(r *request, i int) { r.do("DELETE FROM customer WHERE id = ?", idle[i]) })
	} else if s.deletes != "none" {
		orders[3].customer, orders[8].customer = idle[0], idle[1]
	}
	s.sell(n, orders[:count/2])
	if s.edits == side || s.edits == "both" {
		edited := map[string][]order{"lost": s.old[:6], "kept": s.old[3:9]}[side]
		s.serve(n, len(edited), func(r *request, i int) { r.edit(edited[i], side) })
	}
	s.sell(n, orders[count/2:])
}
