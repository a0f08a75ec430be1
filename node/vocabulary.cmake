# cmake -DOUT=vocabulary.c -DTOP=/shoal -P vocabulary.cmake: writes `vocabulary` of labels.h,
# from the strings in the source. The commands are left out, as their examples have names.

# Further words: the usual ports and units, fields of Stratum, and words from the errors of the
# system, libcurl, daemons and pools.
set(words 80 443 3333 8080 8332 8400 9050 9150 9332 18332 18443 19332 19443 22555 44555 48332 h/s
  kh/s mh/s gh/s th/s ph/s eh/s kb mb gb 0.0.0.0 localhost satoshi knots litecoincore shibetoshi
  abort aborted activated assign broken couldn denied depth device exceeded forbidden implemented
  index input/output milliseconds mweb operation permission permitted pipe quota read-only recv
  rescanning resolution resolve resource rewinding route ssl suspended temporarily temporary timeout
  unreachable verifying versionbit coinbase_tx_prefix coinbase_tx_suffix device_id endpoint_host
  endpoint_port extranonce_prefix merkle_path merkle_root min_ntime address.rig1 prev_hash
  version_rolling_allowed jsonrpc bad-blk-length bad-blk-sigops bad-blk-weight bad-cb-amount
  bad-cb-height bad-cb-length bad-diffbits bad-prevblk bad-txnmrklroot
  bad-txns-inputs-missingorspent bad-txns-nonfinal bad-version high-hash bad-witness-merkle-match
  bad-witness-nonce-size time-too-new time-too-old unexpected-witness)

file(GLOB_RECURSE files RELATIVE ${TOP}
  ${TOP}/node/*.[ch] ${TOP}/dht/*.[ch] ${TOP}/sharechain/*.[ch] ${TOP}/stratum/*.[ch])
list(FILTER files EXCLUDE REGEX ^node/cli/)
foreach(file IN LISTS files)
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
