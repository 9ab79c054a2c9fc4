# Adds `networks` to `KnownProxies` of network.xml. See `addProxies` of jellyfinSetup.ts.

{ text = text $0 "\n" }
function replace(from, count, by) { printf "%s%s%s", substr(text, 1, from - 1), by, substr(text, from + count) }
END {
  # The text with spaces in place of its comments.
  plain = text
  while ((from = index(plain, "<!--")) && (to = index(substr(plain, from), "-->"))) {
    comment = substr(plain, from, to + 2)
    gsub(/./, " ", comment)
    plain = substr(plain, 1, from - 1) comment substr(plain, from + to + 2)
  }
  root = match(plain, "</NetworkConfiguration[ \t\r\n]*>")
  if (!root) exit 4
  last = match(plain, "</KnownProxies[ \t\r\n]*>")
  first = index(plain, "<KnownProxies")
  known = last ? substr(plain, first, last - first) : ""
  gsub(/[ \t\r\n]/, "", known)
  total = split(networks, wanted, " ")
  for (i = 1; i <= total; i++) {
    entry = "<string>" wanted[i] "</string>"
    if (!index(known, entry)) missing = missing entry
  }
  if (missing == "") exit 3
  list = "<KnownProxies>" missing "</KnownProxies>"
  if (last) replace(last, 0, missing)
  else if (match(plain, "<KnownProxies[^>]*/>")) replace(RSTART, RLENGTH, list)
  else replace(root, 0, list "\n")
}
