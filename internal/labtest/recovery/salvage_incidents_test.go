package recovery

import (
	"fmt"
	"slices"
	"strings"
)

func bill(table string) string {
	return fmt.Sprintf(`UPDATE counter SET n = LAST_INSERT_ID(n + 1) WHERE name = '%s';
		INSERT INTO %[1]s VALUES (LAST_INSERT_ID())`, table)
}

// Only the first of three invoice numbers clashes. Credit notes have a counter that the kept side leaves alone.
var counterBehind = incident{
	name: "counter-behind",
	schema: `CREATE TABLE counter (name CHAR(7) PRIMARY KEY, n INT);
		INSERT INTO counter VALUES ('invoice', 7000), ('credit', 300);
		CREATE TABLE invoice (no INT PRIMARY KEY); CREATE TABLE credit (no INT PRIMARY KEY)`,
	lost: []string{bill("invoice"), bill("invoice"), bill("invoice"), bill("credit")},
	kept: bill("invoice"),
	facts: []string{
		"n >= (SELECT MAX(no) FROM invoice) FROM counter WHERE name = 'invoice'",
		"n >= ALL (SELECT no FROM credit) FROM counter WHERE name = 'credit'",
	},
	control: "COUNT(*) = 1 FROM credit",
}

// The number is drawn in a write-set of its own, apart from the row that has it.
const billBySequence = "SET @no = NEXTVAL(invoices); INSERT INTO invoice VALUES (@no)"

var sequenceBehind = incident{
	name: "sequence-behind",
	schema: `CREATE SEQUENCE invoices START WITH 7001 NOCACHE; CREATE TABLE invoice (no INT PRIMARY KEY);
		CREATE TABLE credit (no INT PRIMARY KEY)`,
	lost:    []string{billBySequence, billBySequence, billBySequence, "INSERT INTO credit VALUES (301)"},
	kept:    billBySequence,
	facts:   []string{"NEXTVAL(invoices) > (SELECT MAX(no) FROM invoice)"},
	control: "COUNT(*) = 1 FROM credit",
}

// The kept side takes the id of one of the new lines of order 71.
var deletesWithoutReinsert = incident{
	name: "deletes-without-reinsert",
	schema: `CREATE TABLE line (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT, what TEXT);
		INSERT INTO line VALUES (499, 60, 'vase'), (500, 71, 'lamp'), (501, 71, 'desk')`,
	lost: []string{
		`DELETE FROM line WHERE order_id = 71;
		INSERT INTO line (order_id, what) VALUES (71, 'lamp'), (71, 'desk'), (71, 'chair'), (71, 'rug')`,
		"DELETE FROM line WHERE order_id = 60; INSERT INTO line VALUES (900, 60, 'bowl')",
	},
	kept: "INSERT INTO line (order_id, what) VALUES (72, 'sofa')",
	facts: []string{
		"GROUP_CONCAT(what ORDER BY what) IN ('desk,lamp', 'chair,desk,lamp,rug') FROM line WHERE order_id = 71",
		"GROUP_CONCAT(what) = 'sofa' FROM line WHERE order_id = 72",
	},
	control: "GROUP_CONCAT(what) = 'bowl' FROM line WHERE order_id = 60",
}

func sell(who string, attributes int) string {
	return fmt.Sprintf(`INSERT INTO head (who) VALUES ('%s'); SET @head = LAST_INSERT_ID();
		INSERT INTO attribute (head, who) VALUES (@head, '%[1]s');
		INSERT INTO attribute (head, who) SELECT @head, '%[1]s' FROM seq_2_to_%d`, who, attributes)
}

// The kept order is larger, so that the second lost order has a free head and attributes that clash.
var halfOrders = incident{
	name: "half-orders",
	schema: `CREATE TABLE head (id INT AUTO_INCREMENT PRIMARY KEY, who TEXT) AUTO_INCREMENT = 700;
		CREATE TABLE attribute (id INT AUTO_INCREMENT PRIMARY KEY, head INT, who TEXT) AUTO_INCREMENT = 9000`,
	lost: append(slices.Repeat([]string{sell("lost", 4)}, 3), sell("last", 4)),
	kept: sell("kept", 6),
	facts: []string{
		`COUNT(*) = 0 FROM head h
			WHERE (SELECT COUNT(*) FROM attribute WHERE head = h.id) <> IF(who = 'kept', 6, 4)`,
		"COUNT(*) = 0 FROM attribute a LEFT JOIN head h ON h.id = a.head WHERE NOT a.who <=> h.who",
	},
	control: "COUNT(*) = 1 FROM head WHERE who = 'last'",
}

// Ann's order and her basket have ids that are Bob's on the kept side. Her note has the id of its order.
var wrongParent = incident{
	name: "wrong-parent",
	schema: `CREATE TABLE orders (id INT PRIMARY KEY, who TEXT); CREATE TABLE basket (id INT PRIMARY KEY, who TEXT);
		CREATE TABLE note (id INT AUTO_INCREMENT PRIMARY KEY, who TEXT, FOREIGN KEY (id) REFERENCES orders (id));
		CREATE TABLE line (id INT PRIMARY KEY, basket INT REFERENCES basket (id), who TEXT);
		INSERT INTO basket VALUES (801, 'ann'), (850, 'eve')`,
	lost: []string{
		"INSERT INTO orders VALUES (5001, 'ann')", "INSERT INTO note VALUES (5001, 'ann')",
		"INSERT INTO line VALUES (33, 801, 'ann')",
		`INSERT INTO orders VALUES (6001, 'eve'); INSERT INTO note VALUES (6001, 'eve');
		INSERT INTO line VALUES (44, 850, 'eve')`,
	},
	kept: `INSERT INTO orders VALUES (5001, 'bob');
		DELETE FROM basket WHERE id = 801; INSERT INTO basket VALUES (801, 'bob')`,
	facts: []string{
		"COUNT(*) = 0 FROM note n LEFT JOIN orders o USING (id) WHERE NOT n.who <=> o.who",
		"COUNT(*) = 0 FROM line l LEFT JOIN basket b ON b.id = l.basket WHERE NOT l.who <=> b.who",
		"COUNT(*) = 2 FROM orders o, basket b WHERE o.id = 5001 AND o.who = 'bob' AND b.who IN ('bob', 'eve')",
	},
	control: "COUNT(*) = 1 FROM note JOIN line USING (who) WHERE who = 'eve'",
}

// Each side deletes a customer for whom the other takes an order, and there is no foreign key.
var orphans = incident{
	name: "orphans",
	schema: `CREATE TABLE customer (id INT PRIMARY KEY); INSERT INTO customer VALUES (3001), (3002), (3003);
		CREATE TABLE orders (id CHAR(4) PRIMARY KEY, customer_id INT)`,
	lost: []string{
		"DELETE FROM customer WHERE id = 3001", "INSERT INTO orders VALUES ('lost', 3002)",
		"INSERT INTO orders VALUES ('fine', 3003)",
	},
	kept: "DELETE FROM customer WHERE id = 3002; INSERT INTO orders VALUES ('kept', 3001)",
	facts: []string{
		"COUNT(*) = 0 FROM orders WHERE customer_id NOT IN (SELECT id FROM customer)",
		"COUNT(*) = 1 FROM orders WHERE id = 'kept'",
	},
	control: "COUNT(*) = 1 FROM orders WHERE id = 'fine'",
}

// Strict mode refuses the value in the middle of the transaction.
var emptyEnum = incident{
	name:   "empty-enum",
	schema: "CREATE TABLE orders (id INT PRIMARY KEY); CREATE TABLE item (id INT PRIMARY KEY, size ENUM('s', 'm'))",
	lost: []string{
		"SET sql_mode = ''; BEGIN; INSERT INTO orders VALUES (701); INSERT INTO item VALUES (9001, ''); COMMIT",
		"INSERT INTO orders VALUES (702)",
	},
	facts:   []string{"COUNT(*) = (SELECT COUNT(*) FROM item WHERE size = 0) FROM orders WHERE id = 701"},
	control: "COUNT(*) = 1 FROM orders WHERE id = 702",
}

// The packet is small, so that 20,000 rows are to it what 60,000 and more are to the default.
var largeTransaction = incident{
	name: "large-transaction",
	schema: `CREATE TABLE price (id INT PRIMARY KEY, cents INT) SELECT seq id, 990000 cents FROM seq_1_to_20000;
		CREATE TABLE orders (id CHAR(4) PRIMARY KEY)`,
	lost:    []string{"UPDATE price SET cents = cents + 1", "INSERT INTO orders VALUES ('lost')"},
	kept:    "SET GLOBAL max_allowed_packet = 4 * 1024 * 1024",
	facts:   []string{"COUNT(*) = 20000 AND COUNT(DISTINCT cents) = 1 FROM price"},
	control: "COUNT(*) = 1 FROM orders",
}

// The row events of such a table have a hidden column with a hash.
var longUniqueKey = incident{
	name:    "long-unique-key",
	schema:  "CREATE TABLE pages (id INT PRIMARY KEY, path VARCHAR(1000) CHARSET utf8mb4 UNIQUE)",
	lost:    []string{"INSERT INTO pages VALUES (7, '/about')", "INSERT INTO pages VALUES (8, '/help')"},
	kept:    "INSERT INTO pages VALUES (20, '/help')",
	facts:   []string{"GROUP_CONCAT(id) = '20' FROM pages WHERE path = '/help'"},
	control: "COUNT(*) = 1 FROM pages WHERE id = 7 AND path = '/about'",
}

var newIndex = incident{
	name:   "new-index",
	schema: "CREATE TABLE orders (id INT PRIMARY KEY, who CHAR(3)); CREATE TABLE returns LIKE orders",
	lost: []string{
		"INSERT INTO orders VALUES (701, 'ann')", "INSERT INTO returns VALUES (31, 'ann')",
		"CREATE INDEX who ON returns (who)", "INSERT INTO returns VALUES (32, 'eve')",
	},
	kept:    "ALTER TABLE orders ADD INDEX (who)",
	control: "(SELECT COUNT(*) FROM orders) = 1 AND (SELECT COUNT(*) FROM returns) = 2",
	clean:   true,
}

func ship(order int) string {
	return fmt.Sprintf(`INSERT INTO parcel VALUES (%d, %d); UPDATE orders SET state = 'sent' WHERE id = %[2]d;
		INSERT INTO parcel VALUES (%d, %[2]d)`, order+8000, order, order+9000)
}

// The changed row is in the middle of its piece of work, and that piece is between two others.
var changedAfterSalvage = incident{
	name: "changed-after-salvage",
	schema: `CREATE TABLE orders (id INT PRIMARY KEY, state TEXT) SELECT seq id, 'paid' state FROM seq_701_to_703;
		CREATE TABLE parcel (id INT PRIMARY KEY, order_id INT)`,
	lost:  []string{ship(701), ship(702), ship(703)},
	later: "UPDATE orders SET state = 'cancelled' WHERE id = 702",
	facts: []string{
		"state = 'cancelled' FROM orders WHERE id = 702", "COUNT(*) = 0 FROM parcel WHERE order_id = 702",
	},
	control: "COUNT(*) = 4 FROM parcel JOIN orders o ON o.id = order_id WHERE state = 'sent'",
	refuses: true,
}

func requests(sql, side string, count int) (all []string) {
	for i := range count {
		all = append(all, fmt.Sprintf(sql, fmt.Sprint(side, i)))
	}
	return all
}

const signUp = `INSERT INTO member (who) VALUES ('%[1]s'); SET @m = LAST_INSERT_ID(); INSERT INTO profile VALUES (@m);
	INSERT INTO credit (member_id, who) VALUES (@m, '%[1]s')`

// The key of a profile is the id of its member.
var creditToMember = incident{
	name: "credit-to-member",
	schema: `CREATE TABLE member (member_id INT AUTO_INCREMENT PRIMARY KEY, who TEXT) AUTO_INCREMENT = 7000;
		CREATE TABLE profile (member_id INT PRIMARY KEY REFERENCES member (member_id));
		CREATE TABLE credit (id INT AUTO_INCREMENT PRIMARY KEY, member_id INT REFERENCES profile (member_id), who TEXT)`,
	lost: requests(signUp, "lost", 5), kept: strings.Join(requests(signUp, "kept", 5), ";"), rules: true,
	facts:   []string{"COUNT(*) = 0 FROM credit c JOIN member m USING (member_id) WHERE c.who <> m.who"},
	control: "COUNT(*) = 10 FROM credit",
}

const billLater = `INSERT INTO sale (who) VALUES ('%[1]s'); SELECT MAX(invoice_no) + 1 INTO @n FROM sale;
	UPDATE sale SET invoice_no = @n WHERE who = '%[1]s'`

// A sale has the number 0 until it is billed. The kept side gives out only the first two numbers.
var invoiceAfterZero = incident{
	name:   "invoice-after-zero",
	schema: "CREATE TABLE sale (id INT AUTO_INCREMENT PRIMARY KEY, who TEXT, invoice_no INT DEFAULT 0)",
	lost:   requests(billLater, "lost", 4), kept: strings.Join(requests(billLater, "kept", 2), ";"), rules: true,
	facts:   []string{"COUNT(*) = COUNT(DISTINCT invoice_no) FROM sale"},
	control: "COUNT(*) = 4 FROM sale",
}

const sellArticle = `INSERT INTO orders (who) VALUES ('%s');
	INSERT INTO order_article (order_id, article_id, sort_order) VALUES (LAST_INSERT_ID(), 11, 1)`

// article_id could be about order_article, and sort_order about orders.
var misleadingNames = incident{
	name: "misleading-names",
	schema: `CREATE TABLE article (article_id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO article VALUES (11);
		CREATE TABLE orders (order_id INT AUTO_INCREMENT PRIMARY KEY, who TEXT) AUTO_INCREMENT = 7000;
		CREATE TABLE order_article (order_article_id INT AUTO_INCREMENT PRIMARY KEY, order_id INT, article_id INT,
			sort_order INT) AUTO_INCREMENT = 20000`,
	lost: requests(sellArticle, "lost", 5), kept: strings.Join(requests(sellArticle, "kept", 5), ";"), rules: true,
	control: "COUNT(DISTINCT who) = 10 FROM orders JOIN order_article USING (order_id)", clean: true,
}
