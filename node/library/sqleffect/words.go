package sqleffect

import "strings"

var (
	queryStarts  = setOf("select with values table")
	writingWords = setOf("insert update delete merge into exec execute")

	// The built-in functions that are not repeatable. A catalog lists only those that users and extensions add.
	varyingFunctions = setOf(`nextval setval currval lastval last_insert_id last_insert_rowid
		rand random random_normal random_bytes randomblob crypt_gen_random gen_random_bytes gen_salt
		uuid uuid_short uuid_v4 uuid_v7 uuidv4 uuidv7 gen_random_uuid uuid_generate_v1 uuid_generate_v1mc uuid_generate_v4 newid sys_guid
		clock_timestamp timeofday get_lock release_lock pg_advisory_lock pg_try_advisory_lock pg_advisory_unlock`)
	writingFunctions = setOf(`pg_notify pg_logical_emit_message set_config pg_advisory_xact_lock pg_try_advisory_xact_lock
		lo_creat lo_create lo_from_bytea lo_import lo_export lo_put lo_unlink`)

	// standardFunctions only compute. The list starts with the keywords that can precede a parenthesis.
	standardFunctions = setOf(`select from where join on using and or not in exists any all some as by having union intersect except minus
		case when then else between like values over filter group within keep partition distinct lateral apply table row array
		limit offset first next top rollup cube sets materialized is prior
		count sum min max avg median stddev variance listagg string_agg array_agg group_concat bool_and bool_or
		row_number rank dense_rank ntile lag lead first_value last_value
		coalesce nullif nvl nvl2 ifnull isnull if iif decode greatest least cast convert
		abs ceil ceiling floor round trunc truncate mod power sqrt exp ln log sign bitand
		lower upper initcap trim ltrim rtrim btrim lpad rpad left right substr substring instr position length char_length
		concat concat_ws replace translate reverse ascii chr soundex nlssort nls_upper nls_lower split_part
		regexp_like regexp_replace regexp_substr regexp_instr regexp_count rawtohex hextoraw md5 standard_hash
		to_char to_nchar to_number to_date to_timestamp to_timestamp_tz to_clob from_tz sys_extract_utc
		extract date date_trunc date_part now add_months months_between last_day next_day numtodsinterval numtoyminterval
		json_value json_query json_exists json_object json_array json_arrayagg json_objectagg sys_context`)
)

func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
	}
	return set
}
