package io.raftkv.ctl.base.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The figures of one agent at one moment, from its {@code /metrics}. */
public final class MetricsSample {
    private static final Pattern BOUND = Pattern.compile("le=\"([^\"]+)\"");
    private static final String INFINITE = "+Inf";

    /** By the series as it is printed: the name, and labels in braces. */
    private final Map<String, Double> values;

    private MetricsSample(Map<String, Double> values) {
        this.values = values;
    }

    /** Lines that are no sample are left out. */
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
                // "+Inf" and "NaN" are no figures to judge.
            }
        }
        return new MetricsSample(values);
    }

    /** What was counted since an earlier sample of the same process. */
    public MetricsSample since(MetricsSample earlier) {
        Map<String, Double> increase = new HashMap<>();
        values.forEach((series, value) -> increase.put(series, value - earlier.values.getOrDefault(series, 0.0)));
        return new MetricsSample(increase);
    }

    /** Of all series of a metric that have these labels, such as {@code operation="get"}. */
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

    /** The series of a metric that have this label, by its value. */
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
     * The smallest bound of a histogram that 99 of 100 observations are within.
     *
     * @return empty when there were too few to tell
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
