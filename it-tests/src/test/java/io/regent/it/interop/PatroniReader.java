package io.regent.it.interop;

import io.regent.it.harness.Shell;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How the other product understands what people write: its own functions, in one process for all texts. */
final class PatroniReader {

    private static final String PYTHON = "/usr/bin/python3";

    private static final String SCRIPT = """
            import json, logging, math, os, sys
            from patroni.config import Config
            from patroni.utils import parse_bool, parse_int, parse_real

            def plain(value):
                if isinstance(value, dict):
                    return {key if isinstance(key, (str, int, type(None))) else str(key): plain(item) for key, item in value.items()}
                if isinstance(value, list):
                    return [plain(item) for item in value]
                if isinstance(value, float) and not math.isfinite(value) or not isinstance(value, (str, int, float, type(None))):
                    return str(value)
                return value

            def variables(environment):
                os.environ.update(environment)
                try:
                    return Config._build_environment_configuration()
                finally:
                    for name in environment:
                        os.environ.pop(name, None)

            readers = {
                'file': lambda path: Config._load_config_path(None, path),
                'variables': variables,
                'bool': parse_bool,
                'int': lambda value: parse_int(*value),
                'real': parse_real,
            }
            logging.disable()
            for kind, text in json.load(open(sys.argv[1])):
                try:
                    answer = {'understood': plain(readers[kind](text))}
                except Exception as e:
                    answer = {'problem': str(e) or type(e).__name__}
                print(json.dumps(answer))
            """;

    /**
     * What became of one text.
     *
     * @param understood maps, lists and values; what JSON has no form for is text
     * @param problem why it was refused; empty when it was not
     */
    record Reading(@Nullable Object understood, Optional<String> problem) {

        static Reading refused(String problem) {
            return new Reading(null, Optional.of(problem));
        }
    }

    private PatroniReader() {}

    static boolean isInstalled() {
        return Files.isExecutable(Path.of(PYTHON))
                && Shell.run(PYTHON, "-c", "import patroni.config").code() == 0;
    }

    /**
     * Reads everything, in its order.
     *
     * @param texts pairs of a reader's name and what it is given
     */
    static List<Reading> read(Path folder, List<List<Object>> texts) throws IOException {
        Path input = Files.writeString(folder.resolve("texts.json"), Json.compact(texts));
        return Shell.run(List.of(PYTHON, "-c", SCRIPT, input.toString()), Map.of("LC_ALL", "C.UTF-8"))
                .orFail()
                .lines()
                .map(line -> Json.parseObject(line).orElseThrow(() -> new AssertionError(line)))
                .map(answer -> new Reading(
                        answer.get("understood"),
                        Optional.ofNullable(answer.get("problem")).map(Object::toString)))
                .toList();
    }
}
