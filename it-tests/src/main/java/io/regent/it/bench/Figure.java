package io.regent.it.bench;

import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;

/**
 * One measured value.
 *
 * @param name what was measured
 * @param unit its unit
 * @param value smaller is better, unless the unit is a rate
 */
record Figure(String name, String unit, double value) {

    /** The value in the middle of an odd number of them. */
    static double median(List<Double> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElse(Double.NaN);
    }

    /** The median of so many measurements of milliseconds. */
    static Figure millis(String name, int times, DoubleSupplier measurement) {
        return new Figure(name, "ms", median(repeated(times, measurement)));
    }

    static List<Double> repeated(int times, DoubleSupplier measurement) {
        return DoubleStream.generate(measurement).limit(times).boxed().toList();
    }
}
