# Turns Surefire's XML reports into one line for each test case, with these fields between tabs:
# class, method, outcome (passed, failed or skipped), and the reason of a skip.

function attribute(name) {
  if (!match($0, " " name "=\"[^\"]*\"")) return ""
  return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}

function plain(text) {
  gsub(/&#[0-9]+;|[\t\r]/, " ", text)
  gsub(/&quot;/, "\"", text)
  gsub(/&apos;/, "'", text)
  gsub(/&lt;/, "<", text)
  gsub(/&gt;/, ">", text)
  gsub(/&amp;/, "\\&", text)
  return text
}

function finish() {
  if (class != "") printf "%s\t%s\t%s\t%s\n", class, plain(method), outcome, reason
  class = ""
}

# What a test printed can look like a report.
is_text {
  is_text = $0 !~ /\]\]>/ || $0 ~ /<!\[CDATA\[/
  next
}

/^ *<testcase / {
  finish()
  class = attribute("classname")
  method = attribute("name")
  outcome = "passed"
  reason = ""
}

/^ *<(failure|error)[ >\/]/ { outcome = "failed" }

/^ *<skipped[ >\/]/ {
  outcome = "skipped"
  reason = attribute("message")
  if (reason == "" && match($0, /<!\[CDATA\[[^ ]* */)) {
    reason = substr($0, RSTART + RLENGTH)
    # AssertJ's messages begin on the next line.
    if (reason == "" && (getline reason) > 0) $0 = $0 reason
  }
  sub(/\]\]>.*/, "", reason)
  gsub(/^(Assumption failed|assumption was not met due to): | +$/, "", reason)
  reason = reason == "" ? "no reason is given" : plain(reason)
}

/<!\[CDATA\[/ && !/\]\]>/ { is_text = 1 }

END { finish() }
