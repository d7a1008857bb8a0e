package io.regent.it.bench;

import io.regent.it.harness.Product;
import java.util.stream.Stream;

/** A table that can be pasted into docs/benchmarks.md. */
public final class MarkdownTable {

    private final StringBuilder text = new StringBuilder();

    public MarkdownTable(String... headings) {
        add(headings);
        text.append("|---".repeat(headings.length)).append("|\n");
    }

    /** The product's name in the manual. */
    public static String title(Product product) {
        return product == Product.REGENT ? "Regent" : "Patroni 4.1";
    }

    /** Adds a row. A cell may hold an error message, so line breaks and bars are made harmless. */
    public void add(String... cells) {
        Stream.of(cells)
                .map(cell -> cell.strip().replaceAll("\\s+", " ").replace("|", "\\|"))
                .forEach(cell -> text.append(cell.isEmpty() ? "| " : "| " + cell + " "));
        text.append("|\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
