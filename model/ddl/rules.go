package ddl

type cost uint8

const (
	instant cost = iota
	noRebuild
	rebuild
	copying
	unknown
)

// rule is a kind of difference between two definitions, and what it costs by itself on an ordinary InnoDB table.
// The source is the servers' behaviour: see the differential test.
type rule struct {
	mariaDB, mySQL cost
	words          string // the name of the column or index follows
}

var (
	appendColumn    = &rule{instant, instant, "adds the column"}
	insertColumn    = &rule{instant, instant, "adds, before others, the column"}
	addWithoutValue = &rule{instant, rebuild, "adds, NOT NULL and without a default, the date or geometry"}
	dropColumn      = &rule{instant, instant, "drops the column"}
	moveColumn      = &rule{instant, instant, "changes the order of columns, at"}
	renameColumn    = &rule{instant, instant, "renames the column"}
	describeColumn  = &rule{instant, instant, "changes only the description of"}
	appendValues    = &rule{instant, instant, "appends values to"}
	extendColumn    = &rule{instant, noRebuild, "allows longer values in"}
	recollate       = &rule{instant, noRebuild, "changes the collation, but no stored value, of"}
	recollateKey    = &rule{copying, copying, "changes the collation of the indexed column"}
	convertColumn   = &rule{copying, copying, "changes the type of"}
	convertCharset  = &rule{copying, copying, "changes the character set of"}
	convertLength   = &rule{copying, copying, "needs a second byte for the length of values in"}
	convertValues   = &rule{copying, copying, "changes the numbers or the size of the values of"}
	allowNull       = &rule{rebuild, rebuild, "allows NULL in"}
	allowNullOld    = &rule{instant, rebuild, "allows NULL, in the row format REDUNDANT, in"}
	forbidNull      = &rule{rebuild, rebuild, "forbids NULL in"}
	replaceNull     = &rule{copying, copying, "replaces each NULL in"}
	addCounter      = &rule{rebuild, rebuild, "numbers all rows in"}
	makeCounter     = &rule{copying, copying, "adds AUTO_INCREMENT to"}
	dropCounter     = &rule{instant, copying, "takes AUTO_INCREMENT from"}
	compute         = &rule{copying, copying, "computes for each row the column"}
	addVirtual      = &rule{instant, instant, "adds the virtual column"}
	dropVirtual     = &rule{instant, instant, "drops the virtual column"}
	shiftVirtual    = &rule{instant, instant, "shifts the virtual column"}
	changeVirtual   = &rule{copying, copying, "changes or moves the generated column"}
	rareColumn      = &rule{unknown, unknown, "has attributes that galeratop has no rule for, in"}

	addIndex      = &rule{noRebuild, noRebuild, "builds the index"}
	addUnique     = &rule{noRebuild, noRebuild, "builds the unique index"}
	dropUnique    = &rule{noRebuild, noRebuild, "drops the unique index"}
	dropIndex     = &rule{noRebuild, noRebuild, "drops the index"}
	describeIndex = &rule{instant, noRebuild, "changes only the name or description of the index"}
	repeatIndex   = &rule{instant, instant, "drops and adds the same index"}
	firstFulltext = &rule{rebuild, rebuild, "adds a hidden column for the first FULLTEXT index,"}
	hashIndex     = &rule{copying, copying, "changes the hidden hash column of the long unique index"}
	changeKey     = &rule{rebuild, rebuild, "changes the key that the rows are sorted by"}
	dropKey       = &rule{copying, copying, "drops the key that the rows are sorted by"}
	checkForeign  = &rule{copying, copying, "checks all rows, as foreign_key_checks is on, for the foreign key"}
	addForeign    = &rule{instant, noRebuild, "adds, without checking the rows, the foreign key"}
	dropForeign   = &rule{instant, noRebuild, "drops the foreign key"}
	addCheck      = &rule{copying, copying, "tests all rows for the check"}
	dropCheck     = &rule{instant, instant, "drops the check"}

	renameTable    = &rule{instant, instant, "renames the table"}
	switchKeys     = &rule{instant, instant, "changes nothing in InnoDB with"}
	setOption      = &rule{instant, noRebuild, "sets the table's"}
	setStorage     = &rule{rebuild, rebuild, "stores the table anew because of"}
	copyTable      = &rule{copying, copying, "copies the table because of"}
	rareOption     = &rule{unknown, unknown, "has a clause that galeratop has no rule for:"}
	editPartitions = &rule{noRebuild, noRebuild, "moves no rows for"}
)

// layout are the rules that are instant only where InnoDB can keep rows of several layouts in one table.
var layout = []*rule{appendColumn, insertColumn, dropColumn, moveColumn}

// outsideInnoDB are the rules that change only the server's own definition of the table.
var outsideInnoDB = []*rule{describeColumn, appendValues, dropCheck, renameTable}

// optionRules has the table options and the operations on a whole table. Any other is a rareOption.
var optionRules = map[string]*rule{
	"comment": setOption, "auto_increment": setOption,
	"stats_persistent": setOption, "stats_auto_recalc": setOption, "stats_sample_pages": setOption,
	"max_rows": setOption, "min_rows": setOption, "avg_row_length": setOption, "pack_keys": setOption, "checksum": setOption,
	"engine": setStorage, "row_format": setStorage, "key_block_size": setStorage,
	"add system versioning": copyTable, "drop system versioning": copyTable,
	"partition by": copyTable, "remove partitioning": copyTable, "order by": copyTable,
	"enable keys": switchKeys, "disable keys": switchKeys,
	"add partition": editPartitions, "drop partition": editPartitions, "truncate partition": editPartitions,
}
