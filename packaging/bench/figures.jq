# Functions for the benchmarks' result tables.
def median: sort | if length % 2 == 1 then .[length / 2 | floor] else (.[length / 2 - 1] + .[length / 2]) / 2 end;
def thousands: if . >= 10000 then (. / 1000 | round | tostring) + "K" else (. / 100 | round / 10 | tostring) + "K" end;
def ratio: (. * 100 | round / 100 | tostring) + "×";
def millis($share): sort | .[(length - 1) * $share | round] / 1000; # takes microseconds and returns a quantile in milliseconds
def short: if . >= 10 then round else . * 10 | round / 10 end;
# Formats [etcd's results, RaftKV's results] as three table cells: both values and their ratio.
def beside(figure; shown): map(figure) | "\(.[0] | shown) | \(.[1] | shown) | \(if .[0] > 0 then .[1] / .[0] | ratio else "-" end)";
def pairs: range(0; length; 2) as $row | .[$row:$row + 2];
