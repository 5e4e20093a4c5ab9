// Records latencies in a histogram with 128 buckets per power of two, which keeps the error below 0.8%.
#include <stdio.h>

#include "load.h"

enum { STEPS = 128, STEP_BITS = 7, BUCKETS = 64 * STEPS };
enum { SECONDS_MAX = 24 * 3600, SECOND_NANOS = 1000 * 1000 * 1000 };

struct statistics statistics;
static uint64_t histogram[BUCKETS];
static uint64_t last_finished_nanos;
static uint64_t begun_nanos;
static uint32_t per_second[SECONDS_MAX];

static int bucket_of(uint64_t nanos) {
    if (nanos < STEPS) {
        return (int)nanos;
    }
    int exponent = 63 - __builtin_clzll(nanos);
    return (exponent - STEP_BITS + 1) * STEPS + (int)((nanos >> (exponent - STEP_BITS)) & (STEPS - 1));
}

static uint64_t lower_bound(int bucket) {
    if (bucket < STEPS) {
        return (uint64_t)bucket;
    }
    int exponent = bucket / STEPS + STEP_BITS - 1;
    return (1ull << exponent) + ((uint64_t)(bucket % STEPS) << (exponent - STEP_BITS));
}

void statistics_begin(uint64_t nanos) { begun_nanos = nanos; }

void statistics_add(uint64_t started_nanos, uint64_t finished_nanos) {
    uint64_t nanos = finished_nanos - started_nanos;
    histogram[bucket_of(nanos)]++;
    statistics.operations++;
    uint64_t second = (finished_nanos - begun_nanos) / SECOND_NANOS;
    if (second < SECONDS_MAX) {
        per_second[second]++;
    }
    if (nanos > statistics.longest_nanos) {
        statistics.longest_nanos = nanos;
    }
    statistics_end_gap(finished_nanos);
}

void statistics_end_gap(uint64_t nanos) {
    uint64_t gap = nanos - last_finished_nanos;
    if (last_finished_nanos && gap > statistics.longest_gap_nanos) {
        statistics.longest_gap_nanos = gap;
    }
    last_finished_nanos = nanos;
}

void statistics_print_seconds(uint64_t ended_nanos) {
    uint64_t whole = (ended_nanos - begun_nanos) / SECOND_NANOS;
    printf("[");
    for (uint64_t second = 0; second < whole && second < SECONDS_MAX; second++) {
        printf("%s%u", second ? "," : "", per_second[second]);
    }
    printf("]");
}

double statistics_quantile_micros(double quantile) {
    uint64_t below = (uint64_t)(quantile * (double)statistics.operations);
    uint64_t seen = 0;
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
        seen += histogram[bucket];
        if (seen > below) {
            return (double)lower_bound(bucket) / 1000;
        }
    }
    return (double)statistics.longest_nanos / 1000;
}
