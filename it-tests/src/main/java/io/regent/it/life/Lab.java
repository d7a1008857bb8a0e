package io.regent.it.life;

import io.regent.it.harness.Shell;
import io.regent.it.harness.SystemdHost;
import io.regent.it.harness.Workspace;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Provides the hosts of one lifecycle test. All of them mount one directory, as they would from an NFS server. They are destroyed with the workspace. */
final class Lab {

    static final String SHARED = "/shared";

    private final Path system;
    private final Workspace workspace;
    private final Transcript transcript;
    private final Map<String, Host> hosts = new HashMap<>();
    private int sites;
    private int lastAddress = 10;

    Lab(Path system, Workspace workspace) {
        this.system = system;
        this.workspace = workspace;
        transcript = workspace.closeAtEnd(new Transcript(workspace.log("transcript")));
        Shell.run("install", "-d", "-m", "1777", shared().toString()).orFail();
    }

    /** Returns a copy of the system with the package installed, which lasts as long as the workspace. */
    static Path install(Path deb, Path system, Workspace workspace) {
        var host = workspace.closeAtEnd(SystemdHost.of(
                system,
                List.of("--private-network", "--machine=image", "--bind-ro=" + deb.toAbsolutePath() + ":/regent.deb"),
                workspace.log("image")));
        host.boot();
        host.run("apt-get", "-qy", "install", "--no-install-recommends", "/regent.deb")
                .orFail();
        host.run("sh", "-c", "systemctl start multi-user.target && systemctl stop 'postgresql@*' pgbouncer")
                .orFail();
        host.cutPower();
        Path installed = workspace.path("system");
        Shell.run("cp", "-a", host.file("/.").toString(), installed.toString()).orFail();
        return installed;
    }

    Workspace workspace() {
        return workspace;
    }

    Transcript transcript() {
        return transcript;
    }

    /** Where this process finds {@link #SHARED}. */
    Path shared() {
        return workspace.path("shared");
    }

    /** Returns the number of a new subnet. */
    int newSite() {
        Network.addSite(sites);
        return sites++;
    }

    String newAddress(int site) {
        return Network.address(site, ++lastAddress);
    }

    /** Boots hosts with the packages installed, and nothing set up. */
    List<Host> newHosts(int site, int count) {
        return newHosts(
                site,
                IntStream.rangeClosed(1, count)
                        .mapToObj(n -> "db" + (hosts.size() + n))
                        .toList());
    }

    List<Host> newHosts(int site, List<String> names) {
        List<Host> newHosts = names.stream().map(name -> newHost(site, name)).toList();
        newHosts.parallelStream().forEach(Host::boot);
        return newHosts;
    }

    Host host(String name) {
        return Objects.requireNonNull(hosts.get(name), name);
    }

    private Host newHost(int site, String name) {
        var machine = SystemdHost.of(
                system,
                List.of(
                        "--machine=" + name,
                        "--network-bridge=" + Network.BRIDGE,
                        "--capability=CAP_IPC_LOCK",
                        "--bind=" + shared() + ":" + SHARED,
                        "--bind=" + shared() + ":/mnt"),
                workspace.log(name));
        Host host = workspace.closeAtEnd(new Host(name, site, newAddress(site), machine, this));
        hosts.put(name, host);
        return host;
    }
}
