package demo

import (
	"strings"
	"testing"
)

func TestAnIndexIsIgnoredOnAllNodesUntilItIsRevealed(t *testing.T) {
	const alter, online = "ALTER TABLE `shop`.`orders` ", ", ALGORITHM=INPLACE, LOCK=NONE"
	c := start(t, Options{})
	one, two := c.conn(0), c.conn(1)
	for _, step := range [][2]string{
		{"ADD INDEX `x` (`status`, `id`) IGNORED", "KEY x (status,id) IGNORED\n"},
		{"ALTER INDEX `x` NOT IGNORED", "KEY x (status,id)\n"},
	} {
		one.do(alter + step[0] + online)
		if got := two.value("SHOW CREATE TABLE `shop`.`orders`"); !strings.Contains(got, step[1]) {
			t.Errorf("after %s, want %q in %s", step[0], step[1], got)
		}
	}
	one.rows("SELECT trx_mysql_thread_id, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS age, " +
		"trx_autocommit_non_locking AS lone_select FROM information_schema.INNODB_TRX")
}
