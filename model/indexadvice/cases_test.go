package indexadvice_test

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/indexadvice"
)

// The tables of the cases. In row n, from 1, customers has (n, 'u<n>@x', n), and orders (n, n%2000, n%3, n, n hours into 2020).
const (
	customers = "CREATE TABLE customers (id int NOT NULL, email varchar(80), code varchar(20) CHARACTER SET latin1," +
		" PRIMARY KEY (id), KEY code (code)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4"
	orders = "CREATE TABLE orders (id int NOT NULL, customer_id int, status varchar(10), code varchar(20), created datetime," +
		" PRIMARY KEY (id), KEY status (status)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4"
)

// cases are in the order of the plans in testdata, which real servers gave for AsSelect of each.
var cases = []struct{ want, statement string }{
	{"orders(customer_id)", `SELECT * FROM orders WHERE customer_id = 777`},
	{"orders(code)", `SELECT * FROM orders WHERE code IN ('777', 'a"b\'c')`},
	{"orders(created)", `SELECT * FROM orders WHERE created > NOW() - INTERVAL 7 DAY`},
	{"orders(status,created)", `SELECT * FROM orders WHERE status = '1' ORDER BY created DESC LIMIT 5`},
	{"customers(email) orders(customer_id)", `SELECT * FROM orders o JOIN customers c ON c.id = o.customer_id WHERE email = 'u777@x'`},
	{"orders(customer_id)", `SELECT * FROM customers c LEFT JOIN orders o ON c.id = o.customer_id WHERE c.id < 4`},
	{"orders(customer_id)", `SELECT (SELECT COUNT(*) FROM orders WHERE customer_id = c.id) FROM customers c WHERE id < 4`},
	{"orders(customer_id)", `SELECT * FROM (SELECT code, COUNT(*) FROM orders WHERE customer_id = 777 GROUP BY code) x`},
	{"orders(code)", `DELETE FROM orders WHERE code = '777'`},
	{"function", `SELECT * FROM orders WHERE customer_id + 1 = 777`},
	{"conversion", `SELECT * FROM customers WHERE code = 777`},
	{"leading-wildcard", `SELECT * FROM customers WHERE email LIKE '%777'`},
	{"collation", `SELECT * FROM orders o STRAIGHT_JOIN customers c ON c.code = o.code WHERE o.id < 4`},
	{"orders(code) orders(customer_id)", `SELECT * FROM orders WHERE customer_id = 777 OR code = '5'`},
	{"large-offset", `SELECT * FROM orders ORDER BY id LIMIT 7777, 10`},
	{"index-hint", `SELECT * FROM orders USE INDEX (status) WHERE customer_id = 777`},
	{"few-rows", `SELECT * FROM customers WHERE code = '777'`},
	{"no-advice", `SELECT * FROM orders WHERE customer_id > 777`},
	{"orders(code)", `SELECT id FROM orders x WHERE code = '777' UNION ALL SELECT id FROM customers x WHERE id = 777`},
}

func summary(a *indexadvice.Advice) string {
	var all []string
	for _, c := range a.Cures {
		var columns []string
		for _, p := range c.Change.Index.Parts {
			columns = append(columns, p.Column)
		}
		all = append(all, c.Change.Table.Table+"("+strings.Join(columns, ",")+")")
	}
	for _, r := range a.Reasons {
		all = append(all, string(r.Code))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}
