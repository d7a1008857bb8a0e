package io.regent.dcs.kubernetes;

import io.regent.transport.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The pods in which members would run, and their way to the API server. */
final class TestPods {

    private TestPods() {}

    /** Makes the pod of a member. */
    static void create(KubernetesUnderTest api, String namespace, String scope, String name) {
        api.create(
                "/api/v1/namespaces/" + namespace + "/pods",
                Map.of(
                        "metadata",
                        Map.of("name", name, "namespace", namespace, "labels", Map.of("cluster-name", scope)),
                        "spec",
                        Map.of(
                                "nodeName",
                                "node-of-" + name,
                                "terminationGracePeriodSeconds",
                                0,
                                "containers",
                                List.of(Map.of("name", "postgresql", "image", "postgresql")))));
    }

    static String path(String namespace, String name) {
        return "/api/v1/namespaces/" + namespace + "/pods/" + name;
    }

    /** The backend outside of a pod, with a kubeconfig whose only context is {@code test}. */
    static KubernetesBackend backend(KubernetesUnderTest api) {
        try {
            Path file = Files.createTempFile("kubeconfig", ".yml");
            file.toFile().deleteOnExit();
            Files.writeString(file, Json.compact(kubeconfig(api)));
            return new KubernetesBackend(
                    Map.of("KUBECONFIG", file.toString()), new ServiceAccount(file.resolveSibling("no-such-folder")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Object> kubeconfig(KubernetesUnderTest api) {
        return Map.of(
                "contexts",
                List.of(Map.of("name", "test", "context", Map.of("cluster", "here", "user", "me"))),
                "clusters",
                List.of(Map.of(
                        "name", "here", "cluster", Map.of("server", api.address(), "insecure-skip-tls-verify", true))),
                "users",
                List.of(Map.of("name", "me", "user", Map.of("token", api.token()))));
    }
}
