package indexadvice

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// inert are the words before a parenthesis that are known to change nothing and not to wait: keywords, types and built-in
// functions.
var inert = strings.Fields(`
	against all and any as between binary by case char character columns datetime decimal distinct div double else escape except
	exists float from having in index intersect interval join key lateral like match mod not on or over partition regexp rlike row
	select set some straight_join then union using value values varchar when where xor sql_calc_found_rows sql_no_cache

	avg bit_and bit_or bit_xor count cume_dist dense_rank first_value group_concat grouping json_arrayagg json_objectagg lag
	last_value lead max min nth_value ntile percent_rank rank row_number std stddev stddev_pop stddev_samp sum var_pop var_samp
	variance any_value cast coalesce convert default greatest if ifnull isnull least nullif database schema user current_user version

	abs acos asin atan atan2 bit_count ceil ceiling conv cos cot crc32 degrees exp floor ln log log10 log2 pi pow power radians rand
	round sign sin sqrt tan truncate

	aes_decrypt aes_encrypt ascii bin bin_to_uuid char_length character_length concat concat_ws elt field find_in_set format
	from_base64 hex inet6_aton inet6_ntoa inet_aton inet_ntoa insert instr lcase left length locate lower lpad ltrim md5 mid
	octet_length ord position quote regexp_instr regexp_like regexp_replace regexp_substr repeat replace reverse right rpad rtrim
	sha sha1 sha2 soundex space strcmp substr substring substring_index to_base64 trim ucase unhex upper uuid uuid_to_bin

	adddate addtime convert_tz curdate current_date current_time current_timestamp curtime date date_add date_format date_sub
	datediff day dayname dayofmonth dayofweek dayofyear extract from_days from_unixtime hour last_day localtime localtimestamp
	makedate maketime microsecond minute month monthname now period_diff quarter sec_to_time second str_to_date subdate subtime
	sysdate time time_format time_to_sec timediff timestamp timestampadd timestampdiff to_days to_seconds unix_timestamp utc_date
	utc_time utc_timestamp week weekday weekofyear year yearweek

	json_array json_contains json_contains_path json_extract json_keys json_length json_object json_overlaps json_query json_quote
	json_remove json_search json_set json_table json_type json_unquote json_valid json_value of mbrcontains mbrintersects mbrwithin
	point st_astext st_contains st_distance st_distance_sphere st_geomfromtext st_intersects st_within st_x st_y

	add_months crc32c format_bytes format_pico_time json_array_intersect json_equals json_key_value json_normalize
	json_object_filter_keys json_object_to_array json_schema_valid natural_sort_key to_char to_date to_number trunc uuid_v4
	uuid_v7 vec_distance vec_distance_cosine vec_distance_euclidean vec_fromtext vec_totext`)

var requote = map[byte]*strings.Replacer{
	'\'': strings.NewReplacer(`\\`, `\\`, `\'`, `''`),
	'"':  strings.NewReplacer(`\\`, `\\`, `\"`, `""`),
}

// Unambiguous returns a spelling of a statement that every release splits into the same words, in every sql_mode: it has
// no escaped quotes, and no comments but optimizer hints. ok is false if there is none.
func Unambiguous(text string) (plain string, ok bool) {
	plain = respell(text)
	return plain, respell(plain) == plain && !tokenize(plain).has("[") // MSSQL mode quotes with it
}

func respell(text string) string {
	var b strings.Builder
	for t := range scanner.Tokens(text) {
		opening, executable := sqlscan.Executable(t)
		switch {
		case executable && !t.Open:
			b.WriteString(" " + strings.TrimSuffix(t.Text[opening.Length:], "*/") + " ")
		case t.Kind == sqlscan.Space:
			b.WriteString(strings.ReplaceAll(t.Text, "\v", " "))
		case t.Blank() && !strings.HasPrefix(t.Text, "/*+"):
			b.WriteString(" ")
		case t.Kind == sqlscan.String:
			b.WriteString(requote[t.Text[0]].Replace(t.Text))
		default:
			b.WriteString(t.Text)
		}
	}
	return b.String()
}

// withAllNames is like tokenize, but takes for a name whatever some server might.
func withAllNames(text string) tokens {
	ts := tokenize(text)
	for i, t := range ts {
		switch {
		case t.kind == quotedText && text[t.at] == '"':
			ts[i].kind, ts[i].text = quotedName, strings.ReplaceAll(text[t.at+1:t.end-1], `""`, `"`)
		case t.kind == number && ts.is(i-1, "."):
			ts[i].kind = word
		}
	}
	return ts
}

// PossibleViews returns all names in an unambiguous statement that could be a view, by schema.
func PossibleViews(text, schema string) map[string][]string {
	impossible := func(name string) bool {
		return name == "" || utf8.RuneCountInString(name) > 64 || strings.ContainsFunc(name, func(r rune) bool { return r > 0xFFFF })
	}
	ts, all := withAllNames(text), map[string][]string{}
	for i, t := range ts {
		in := []string{schema}
		if i > 1 && ts.is(i-1, ".") && ts.isName(i-2) {
			in = append(in, ts[i-2].text)
		}
		for _, s := range slices.DeleteFunc(in, impossible) {
			if ts.isName(i) && !impossible(t.text) {
				all[s] = append(all[s], t.text)
			}
		}
	}
	for s := range all {
		all[s] = slices.Compact(slices.Sorted(slices.Values(all[s])))
	}
	return all
}

// Screen finds the parts of an unambiguous statement that may run code while it is planned, and returns the statement with
// stand-ins for them. stored are the functions of its default database, in lower case: one may have the name of a
// function that is built into other releases. Views are not looked into.
func Screen(text string, stored []string) (rest string, parts []string) {
	ts, done := withAllNames(text), 0
	var b strings.Builder
	for i := 0; i < len(ts); {
		part, end := ts.codeAt(i, stored)
		if part != "" {
			var standIn string
			standIn, end = ts.standIn(i, end)
			b.WriteString(text[done:ts[i].at] + " " + standIn)
			done, parts = ts[end-1].end, append(parts, part)
		}
		i = end
	}
	slices.Sort(parts)
	return b.String() + text[done:], slices.Compact(parts)
}

// codeAt names the code that starts at token i, if any, and returns the position after what it has read.
func (ts tokens) codeAt(i int, stored []string) (part string, end int) {
	ref, end := ts.columnAt(i)
	name := strings.ToLower(ref.name)
	switch {
	case ts.is(i, "@") && ts.is(i+2, ":="):
		return "an assignment", i + 3
	case ts.is(i, ":="):
		return "an assignment", i + 1
	case strings.HasSuffix(name, "next") && ts.is(end, "value") && ts.is(end+1, "for"): // a number needs no space after it
		_, end = ts.columnAt(end + 2)
		return "a sequence", end
	case ref.alias != "" && name == "nextval":
		return "a sequence", end
	case end == i:
		return "", i + 1
	case !ts.is(end, "("), ts.is(i-1, "into", "insert", "replace", "as", "with", "recursive"), ts.definesTable(end):
		return "", end
	case end == i+1 && ts[i].kind == word && slices.Contains(inert, name) && !slices.Contains(stored, name):
		return "", end
	}
	return strings.TrimPrefix(ref.alias+"."+ref.name, ".") + "()", end
}

// definesTable reports whether the name before token i is given to a subquery by WITH.
func (ts tokens) definesTable(i int) bool {
	if ts.is(i, "(") {
		for i++; ts.isName(i) || ts.is(i, ","); {
			i++
		}
		i++
	}
	return ts.is(i, "as") && ts.is(i+1, "(") && ts.is(i+2, "select", "with")
}

// standIn returns what a server plans much like the code in ts[i:end], and the position after all that it replaces.
func (ts tokens) standIn(i, end int) (text string, after int) {
	if ts.is(end-1, ":=") {
		return "", end
	}
	if ts.is(end, "(") {
		arguments := ts[end+1:].before(")")
		if slices.ContainsFunc(arguments, func(t token) bool { return t.kind == word || t.kind == quotedName }) {
			return "COALESCE", end // it depends on the same columns
		}
		end = min(end+len(arguments)+2, len(ts))
	}
	if ref, _ := ts.comparedWith(i); ref.name != "" {
		return "? ", end
	}
	return "RAND() ", end // a constant could make the whole condition false
}
