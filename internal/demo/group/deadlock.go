package group

import (
	"fmt"
	"strings"
	"time"
)

// deadlockSide is one of the two transactions of a deadlock.
type deadlockSide struct{ user, host, sql, table, index string }

// deadlockPairs are the shop's deadlocks: a sale against a delivery, and less often two changes of one cart. %d is a key.
var deadlockPairs = [][2]deadlockSide{
	{
		{"shop_app", "10.4.1.12", "UPDATE stock SET quantity = quantity - 1 WHERE product_id = %d", "`inventory`.`stock`", "PRIMARY"},
		{"shop_admin", "10.4.2.21", "UPDATE orders SET status = 'shipped' WHERE id = %d", "`shop`.`orders`", "PRIMARY"},
	},
	{
		{"shop_app", "10.4.1.14", "DELETE FROM cart_items WHERE cart_id = %d", "`shop`.`cart_items`", "PRIMARY"},
		{"shop_app", "10.4.1.17", "UPDATE cart_items SET quantity = 2 WHERE cart_id = %d", "`shop`.`cart_items`", "PRIMARY"},
	},
}

// InnoDBStatus returns the text of SHOW ENGINE INNODB STATUS, as far as it is about deadlocks and changed rows.
func (n *Node) InnoDBStatus() string {
	e := n.Engine
	clock := func(at time.Duration) string {
		return time.UnixMicro(e.WallMicro(e.epoch.Add(at).UnixMicro())).UTC().Format(time.DateTime) + " 0x7f3c5c0f66c0"
	}
	var b strings.Builder
	rule := strings.Repeat("=", 37)
	fmt.Fprintf(&b, "\n%s\n%s INNODB MONITOR OUTPUT\n%[1]s\n", rule, clock(e.Now))
	if count := n.Count.Deadlocks; count > 0 {
		fmt.Fprintf(&b, "------------------------\nLATEST DETECTED DEADLOCK\n------------------------\n%s\n", clock(n.Count.deadlockedAt))
		pair := deadlockPairs[0]
		if count%5 == 0 {
			pair = deadlockPairs[1]
		}
		for i, side := range pair {
			side.write(&b, i+1, 2*count+int64(i), e.Profile.Flavour == MariaDB)
		}
		b.WriteString("*** WE ROLL BACK TRANSACTION (1)\n")
	}
	b.WriteString("------------\nTRANSACTIONS\n------------\nLIST OF TRANSACTIONS FOR EACH SESSION:\n")
	for _, t := range n.Threads.Clients {
		if t.Opened == NoTransaction {
			continue
		}
		fmt.Fprintf(&b, "---TRANSACTION %d, ACTIVE %.0f sec\n", t.ID, (e.Now - t.Opened).Seconds())
		holder, schema, table := t.RowHolder()
		waits := holder != nil && e.Profile.Flavour != MariaDB // MySQL 8 is asked here what a thread waits for
		if waits {
			b.WriteString("LOCK WAIT ")
		}
		fmt.Fprintf(&b, "2 lock struct(s), heap size 1128, %d row lock(s), undo log entries %d\n", t.Locked, t.Modified)
		fmt.Fprintf(&b, "MySQL thread id %d, OS thread handle 139897219, query id %d\n", t.ID, t.Query)
		if waits {
			fmt.Fprintf(&b, "------- TRX HAS BEEN WAITING %.0f SEC FOR THIS LOCK TO BE GRANTED:\n"+
				"RECORD LOCKS space id 46 page no 912 n bits 320 index PRIMARY of table `%s`.`%s` trx id %d "+
				"lock_mode X locks rec but not gap waiting\n", (e.Now - t.Since).Seconds(), schema, table, t.ID)
		}
	}
	return b.String() + "--------\nFILE I/O\n--------\n"
}

func (s deadlockSide) write(b *strings.Builder, number int, serial int64, mariaDB bool) {
	server, numbered, trx := "MySQL", fmt.Sprintf("(%d) ", number), 81_400_000+serial
	if mariaDB {
		server, numbered = "MariaDB", ""
	}
	fmt.Fprintf(b, "*** (%d) TRANSACTION:\nTRANSACTION %d, ACTIVE 0 sec starting index read\n", number, trx)
	fmt.Fprintf(b, "%s thread id %d, OS thread handle 139897219, query id %d %s %s Updating\n", server, 90_000+serial%40, trx, s.host, s.user)
	fmt.Fprintf(b, s.sql+"\n", 4700+serial*37%900)
	fmt.Fprintf(b, "*** %sWAITING FOR THIS LOCK TO BE GRANTED:\n", numbered)
	fmt.Fprintf(b, "RECORD LOCKS space id 9 page no 3 n bits 320 index %s of table %s trx id %d lock_mode X locks rec but not gap waiting\n",
		s.index, s.table, trx)
}
