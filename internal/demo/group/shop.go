package group

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// Template is one kind of statement of the shop.
type Template struct {
	user, Schema string
	Digest       string  // the normalised text
	text         string  // with {a-b} for a number between a and b
	rate         float64 // calls per second and node at normal load
	Took         float64 // milliseconds
	Examined     int64
	sent         int64
	Affected     int64
	share        int // relative frequency in the process list
	state        string

	ID       string   // digest hash
	Variants []string // text with the numbers filled in
}

// writes reports whether the statement produces a write-set.
func (t *Template) writes() bool { return t.Affected > 0 }

// lookups returns what a call costs, in rows that are looked up. A scan of a table in memory is far cheaper a row.
func (t *Template) lookups() int64 {
	if t == &Templates[sessionLookup] {
		return t.Examined / 100
	}
	return t.Examined
}

// sessionLookup is the place in Templates of the heaviest statement of a calm day. It lacks an index, to practise on.
const sessionLookup = 1

// Templates lists the shop's statements, in the same order as each node's digests.
var Templates = []Template{
	{
		user: "shop_app", Schema: "shop", rate: 70, Took: 2.1, Examined: 24, sent: 24, share: 26, state: "Sending data",
		text: "SELECT p.id, p.title, p.price_cents, s.quantity FROM products p JOIN inventory.stock s ON s.product_id = p.id " +
			"WHERE p.category_id = {3-480} AND p.visible = 1 ORDER BY p.rank LIMIT 24",
	},
	{
		user: "shop_app", Schema: "shop", rate: 22, Took: 45, Examined: 96_000, sent: 4, share: 22, state: "Sending data",
		text: "SELECT id, last_seen FROM sessions WHERE customer_id = {10000-990000}", // at sessionLookup
	},
	{
		user: "shop_app", Schema: "shop", rate: 220, Took: 0.6, Examined: 1, sent: 1, share: 10, state: "Statistics",
		text: "SELECT * FROM customers WHERE id = {10000-990000}",
	},
	{
		user: "shop_app", Schema: "shop", rate: 180, Took: 0.9, Examined: 6, sent: 4, share: 10, state: "Sending data",
		text: "SELECT product_id, quantity, price_cents FROM cart_items WHERE cart_id = {700000-9900000}",
	},
	{
		user: "shop_app", Schema: "shop", rate: 42, Took: 3.4, Affected: 1, Examined: 1, share: 14, state: "Update",
		text: "INSERT INTO cart_items (cart_id, product_id, quantity, price_cents) VALUES ({700000-9900000}, {100-90000}, {1-4}, {490-89900}) " +
			"ON DUPLICATE KEY UPDATE quantity = quantity + 1",
	},
	{
		user: "shop_app", Schema: "shop", rate: 11, Took: 6.8, Affected: 1, Examined: 1, share: 8, state: "Update",
		text: "INSERT INTO orders (customer_id, status, total_cents, created_at) VALUES ({10000-990000}, 'paid', {990-129900}, NOW())",
	},
	{
		user: "shop_app", Schema: "inventory", rate: 16, Took: 5.2, Affected: 1, Examined: 1, share: 12, state: "Updating",
		text: "UPDATE stock SET quantity = quantity - {1-3}, updated_at = NOW() WHERE product_id = {100-90000} AND warehouse_id = {1-6}",
	},
	{
		user: "shop_app", Schema: "shop", rate: 38, Took: 2.9, Affected: 1, Examined: 1, share: 6, state: "Updating",
		text: "UPDATE sessions SET last_seen = NOW(), data = 'u{10000-990000}' WHERE id = {1000000-9999999}",
	},
	{
		user: "shop_app", Schema: "shop", rate: 9, Took: 4.1, Affected: 3, Examined: 3, share: 4, state: "Updating",
		text: "DELETE FROM cart_items WHERE cart_id = {700000-9900000}",
	},
	{
		user: "shop_admin", Schema: "shop", rate: 1.2, Took: 46, Examined: 8200, sent: 50, share: 3, state: "Creating sort index",
		text: "SELECT o.id, o.status, c.email, o.total_cents FROM orders o JOIN customers c ON c.id = o.customer_id " +
			"WHERE o.status = 'paid' ORDER BY o.created_at DESC LIMIT {50-500}",
	},
	{
		user: "shop_admin", Schema: "inventory", rate: 0.6, Took: 38, Affected: 40, Examined: 620, share: 1, state: "Updating",
		text: "UPDATE stock SET reserved = 0 WHERE warehouse_id = {1-6} AND reserved_until < NOW() - INTERVAL {10-30} MINUTE",
	},
	{
		user: "report", Schema: "analytics", rate: 0.05, Took: 2400, Examined: 310000, sent: 30, share: 3, state: "Sending data",
		text: "SELECT DATE(created_at) AS day, COUNT(*), SUM(total_cents) FROM shop.orders " +
			"WHERE created_at > NOW() - INTERVAL {7-90} DAY GROUP BY day",
	},
	{
		user: "report", Schema: "analytics", rate: 0.025, Took: 5100, Examined: 890000, sent: 100, share: 2, state: "Creating tmp table",
		text: "SELECT p.category_id, SUM(i.quantity * i.price_cents) AS revenue FROM shop.order_items i " +
			"JOIN shop.products p ON p.id = i.product_id WHERE i.order_id > {400000-900000} GROUP BY p.category_id ORDER BY revenue DESC LIMIT 100",
	},
	{
		user: "backup", Schema: "shop", rate: 0.006, Took: 21000, Examined: 1200000, sent: 1200000, share: 1, state: "Sending data",
		text: "SELECT /*!40001 SQL_NO_CACHE */ * FROM `order_items` WHERE id BETWEEN {1000000-4000000} AND {4000001-9000000}",
	},
	// The runaway query; not part of the normal workload.
	{user: "report", Schema: "analytics", Took: 1, Examined: 410, text: RunawayText},
}

const variantsEach = 40

// FillTemplates generates the variants once, so that starting a statement does not allocate. A console that watches a
// real cluster never pays for them.
var FillTemplates = sync.OnceFunc(func() {
	numbers := newRNG(2026)
	for i := range Templates {
		t := &Templates[i]
		t.Digest = fill(t.text, func(int, int) string { return "?" })
		sum := sha256.Sum256([]byte(t.Schema + t.Digest))
		t.ID = hex.EncodeToString(sum[:16])
		for range variantsEach {
			t.Variants = append(t.Variants, fill(t.text, func(a, b int) string { return strconv.Itoa(a + numbers.IntN(b-a+1)) }))
		}
	}
})

// fill replaces every {a-b}.
func fill(text string, number func(a, b int) string) string {
	var b strings.Builder
	for {
		before, rest, ok := strings.Cut(text, "{")
		b.WriteString(before)
		if !ok {
			return b.String()
		}
		var from, to int
		inner, after, _ := strings.Cut(rest, "}")
		_, _ = fmt.Sscanf(inner, "%d-%d", &from, &to)
		b.WriteString(number(from, to))
		text = after
	}
}

// Client is one of the shop's accounts and its workload.
type Client struct {
	user, schema string
	hosts        []string
	share        int     // percent of the threads
	pause        float64 // seconds between statements
	Templates    []int
}

var clients = []Client{
	{user: "shop_app", schema: "shop", hosts: hosts("10.4.1.%d", 11, 8), share: 86, pause: 2.4},
	{user: "shop_admin", schema: "shop", hosts: hosts("10.4.2.%d", 21, 2), share: 7, pause: 6},
	{user: "report", schema: "analytics", hosts: hosts("10.4.7.%d", 5, 1), share: 5, pause: 25},
	{user: "backup", schema: "shop", hosts: hosts("10.4.9.%d", 3, 1), share: 2, pause: 140},
}

func hosts(pattern string, from, n int) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf(pattern, from+i)
	}
	return out
}

func init() {
	for i := range clients {
		c := &clients[i]
		for j := range Templates {
			for range Templates[j].share {
				if Templates[j].user == c.user {
					c.Templates = append(c.Templates, j)
				}
			}
		}
	}
}

func (e *Engine) pickClient() *Client {
	at := e.rng.IntN(100)
	for i := range clients {
		if at -= clients[i].share; at < 0 {
			return &clients[i]
		}
	}
	return &clients[0]
}

// ClientOf returns the client with this user name, or else the application's.
func ClientOf(user string) *Client {
	for i := range clients {
		if clients[i].user == user {
			return &clients[i]
		}
	}
	return &clients[0]
}

// Rate returns the calls per second and node at normal load.
func (t *Template) Rate() float64 { return t.rate }
