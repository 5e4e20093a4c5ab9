# For the tables of the scripts beside it.
def median: sort | if length % 2 == 1 then .[length / 2 | floor] else (.[length / 2 - 1] + .[length / 2]) / 2 end;
def thousands: if . >= 10000 then (. / 1000 | round | tostring) + "K" else (. / 100 | round / 10 | tostring) + "K" end;
def ratio: (. * 100 | round / 100 | tostring) + "×";
