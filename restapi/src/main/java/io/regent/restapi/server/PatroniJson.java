package io.regent.restapi.server;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.regent.dcs.wire.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * JSON as Patroni writes it, with a blank after each comma and colon, for scripts that compare text. Token by token: Jackson's mapper would be
 * a sixth of all the code that an agent loads.
 */
final class PatroniJson {

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final DefaultPrettyPrinter ON_ONE_LINE = onOneLine();

    private PatroniJson() {}

    /**
     * The document in UTF-8, without a newline.
     *
     * @throws IllegalArgumentException when it holds anything but maps, lists, text, numbers, booleans and nulls
     */
    static byte[] written(Object document) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = FACTORY.createGenerator(bytes)) {
            Json.write(generator.setPrettyPrinter(ON_ONE_LINE.createInstance()), document);
        } catch (IOException e) {
            throw new IllegalStateException("a document holds what JSON cannot say", e);
        }
        return bytes.toByteArray();
    }

    private static DefaultPrettyPrinter onOneLine() {
        var printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEntrySpacing(Separators.Spacing.AFTER)
                .withArrayValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator(""));
        printer.indentObjectsWith(DefaultPrettyPrinter.NopIndenter.instance);
        printer.indentArraysWith(DefaultPrettyPrinter.NopIndenter.instance);
        return printer;
    }
}
