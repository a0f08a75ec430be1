# cmake -DOUT=vocabulary.c -DTOP=/shoal -P vocabulary.cmake: writes `vocabulary` of labels.h,
# from the strings in the source. Most commands are left out, as their examples have names.

# Further words: the usual ports and units, fields of Stratum, and words from the errors of the
# system, libcurl, daemons and pools.
set(words 0.0.0.0 18332 18443 19332 19443 22555 3333 443 44555 48332 80 8080 8332 8400 9050 9150
  9332 abort aborted activated address.rig1 argument assign bad-blk-length bad-blk-sigops
  bad-blk-weight bad-cb-amount bad-cb-height bad-cb-length bad-cb-missing bad-diffbits
  bad-prevblk bad-txnmrklroot bad-txns-duplicate bad-txns-inputs-missingorspent
  bad-txns-nonfinal bad-version bad-witness-merkle-match bad-witness-nonce-size
  bosminer-plus-tuner broken buffer ca canceled cert coinbase_tx_prefix coinbase_tx_suffix
  corruption couldn createnewblock decode denied depth descriptor device device_id eh/s
  endpoint_host endpoint_port eof exceeded extranonce_prefix fatal forbidden gb gh/s h-not-zero
  h/s handle high-hash host:port i/o illegal implemented incorrect index input/output
  jobid jsonrpc kb kh/s knots litecoincore localhost mb mdb_corrupted mdb_invalid mdb_map_full
  mdb_page_notfound mdb_panic mdb_version_mismatch merkle_path merkle_root mh/s milliseconds
  min_ntime mweb nerdminerv2 nonce2 operation other/unknown p2p permission permitted ph/s pipe
  pre-release prev_hash pruning quota read-only recv remote replaying rescanning resolution
  resolve resource rewinding route satoshi shibetoshi ssl stale-prevblk suspended symbolic
  temporarily temporary testblockvalidity th/s time-too-new time-too-old timeout unable
  unexpected-witness unknown-work unreachable username verifying version_rolling_allowed
  versionbit °c)

file(GLOB_RECURSE files RELATIVE ${TOP}
  ${TOP}/node/*.[ch] ${TOP}/dht/*.[ch] ${TOP}/sharechain/*.[ch] ${TOP}/stratum/*.[ch])
list(FILTER files EXCLUDE REGEX ^node/cli/)
foreach(file IN LISTS files ITEMS node/cli/command/node.c)
  file(READ "${TOP}/${file}" text)
  string(REGEX REPLACE "#include[^\n]*|[ \n]// [^\n]*|\\\\.|[][;]" " " text "\n${text}")
  string(REGEX MATCHALL "\"[^\"\n]*\"" text "${text}")
  string(TOLOWER "${text}" text)
  string(REGEX REPLACE "%[-0-9.*lz]*[a-z]" " " text "${text}")
  string(REGEX MATCHALL "[a-z]([-a-z0-9_.]*[a-z0-9])?" text "${text}")
  list(APPEND found ${text})
endforeach()
# Other words with a dot can be hosts, which an owner may use, too.
set(endings "conf|cookie|key|mdb|pem|sock|value|success|error")
list(FILTER found INCLUDE REGEX "^[^.]*$|^(mining|client|version-rolling)\\.|\\.(${endings})$")
list(APPEND words ${found})
list(REMOVE_DUPLICATES words)
list(SORT words)
list(LENGTH words count)
list(JOIN words "\",\n\"" words)
# Unchanged content is not written, so most changes of the source link nothing else again.
file(CONFIGURE OUTPUT "${OUT}" CONTENT "#include \"node/api/fault_report/labels.h\"
const char *const vocabulary[] = {\"${words}\"};
const size_t vocabulary_count = ${count};
")
