package io.raftkv.ctl.base.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A point-in-time sample of one agent's {@code /metrics}. */
public final class MetricsSample {
    private static final Pattern BOUND = Pattern.compile("le=\"(\\+Inf|\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?)\"");
    private static final String INFINITE = "+Inf";

    /** Keyed by the printed series: the metric name followed by its labels in braces. */
    private final Map<String, Double> values;

    private MetricsSample(Map<String, Double> values) {
        this.values = values;
    }

    /** Parses the Prometheus text format, skipping lines that are not samples. */
    public static MetricsSample parse(String text) {
        Map<String, Double> values = new HashMap<>();
        for (String line : text.split("\n")) {
            int separator = line.lastIndexOf(' ');
            if (line.startsWith("#") || separator < 1) {
                continue;
            }
            try {
                values.put(line.substring(0, separator), Double.valueOf(line.substring(separator + 1)));
            } catch (NumberFormatException e) {
                // Skip values that cannot be parsed, such as "+Inf".
            }
        }
        return new MetricsSample(values);
    }

    /** Returns the increase since an earlier sample of the same process. */
    public MetricsSample since(MetricsSample earlier) {
        Map<String, Double> increase = new HashMap<>();
        values.forEach((series, value) -> increase.put(series, value - earlier.values.getOrDefault(series, 0.0)));
        return new MetricsSample(increase);
    }

    /** Returns the sum of a metric's series that have the given labels, such as {@code operation="get"}. */
    public double sum(String metric, String... labels) {
        return values.entrySet().stream()
                .filter(entry -> matches(entry.getKey(), metric, labels))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    public Optional<Double> min(String metric) {
        return values.entrySet().stream()
                .filter(entry -> matches(entry.getKey(), metric))
                .map(Map.Entry::getValue)
                .min(Double::compare);
    }

    /** Returns a metric's values, keyed by the value of the given label. */
    public Map<String, Double> byLabel(String metric, String label) {
        Pattern pattern = Pattern.compile(Pattern.quote(label) + "=\"([^\"]*)\"");
        Map<String, Double> each = new TreeMap<>();
        values.forEach((series, value) -> {
            Matcher matcher = pattern.matcher(series);
            if (matches(series, metric) && matcher.find()) {
                each.put(matcher.group(1), value);
            }
        });
        return each;
    }

    private static boolean matches(String series, String metric, String... labels) {
        if (!series.startsWith(metric) || series.length() > metric.length() && series.charAt(metric.length()) != '{') {
            return false;
        }
        for (String label : labels) {
            if (!series.contains(label)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the smallest histogram bucket bound that covers 99% of the observations.
     *
     * @return empty if there are too few observations
     */
    public Optional<Double> percentile99(String metric, int minCount, String... labels) {
        Map<Double, Double> buckets = new TreeMap<>();
        values.forEach((series, count) -> {
            Matcher bound = BOUND.matcher(series);
            if (matches(series, metric + "_bucket", labels) && bound.find()) {
                double limit =
                        bound.group(1).equals(INFINITE) ? Double.POSITIVE_INFINITY : Double.parseDouble(bound.group(1));
                buckets.merge(limit, count, Double::sum);
            }
        });
        double all = buckets.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
        return all < minCount
                ? Optional.empty()
                : buckets.entrySet().stream()
                        .filter(bucket -> bucket.getValue() >= 0.99 * all)
                        .map(Map.Entry::getKey)
                        .findFirst();
    }
}
