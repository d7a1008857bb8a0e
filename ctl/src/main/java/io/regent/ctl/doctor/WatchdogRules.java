package io.regent.ctl.doctor;

import static io.regent.cluster.finding.Check.WATCHDOG_ABSENT;

import io.regent.cluster.doctor.DoctorFinding;
import io.regent.cluster.doctor.RemedyStep;
import io.regent.ctl.doctor.observation.HostView.WatchdogDevice;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.restapi.client.MemberStatus;
import io.regent.settings.WatchdogSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Checks that a watchdog would reset the leader's host if the whole machine hung. */
final class WatchdogRules {

    static final List<Function<Observations, Optional<DoctorFinding>>> RULES = List.of(WatchdogRules::checkWatchdog);

    private WatchdogRules() {}

    private static Optional<DoctorFinding> checkWatchdog(Observations observations) {
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        if (WatchdogSettings.isOff(
                observations.localConfig().section("watchdog").values())) {
            evidence.add(
                    "watchdog.mode is off in " + observations.clusterTarget().source("watchdog.mode"));
            remedy.addAll(new Remedies(observations).configure(new SuggestedSetting("watchdog.mode", "automatic")));
        }
        if (!isDeviceOptional(observations)) {
            checkDevice(observations, evidence, remedy);
        }
        observations.members().forEach((member, status) -> {
            if (status.observed().filter(MemberStatus::watchdogFailed).isPresent()) {
                evidence.add(member + " cannot use its watchdog");
                remedy.add(new RemedyStep("on the host of " + member, "ls -l /dev/watchdog*"));
            }
        });
        return DoctorFinding.ifAny(WATCHDOG_ABSENT, evidence, remedy);
    }

    private static boolean isDeviceOptional(Observations observations) {
        return WatchdogSettings.isOptional(
                observations.localConfig().has("watchdog"),
                observations.localConfig().flag("regent.supervisor", true),
                observations.settings());
    }

    private static void checkDevice(Observations observations, List<String> evidence, List<RemedyStep> remedy) {
        String device = observations.localConfig().text("watchdog.device").orElse("/dev/watchdog");
        if (observations.host().watchdog() == WatchdogDevice.ABSENT) {
            evidence.add("this host has no " + device);
            remedy.add(new RemedyStep("on this host", """
                echo softdog > /etc/modules-load.d/softdog.conf
                modprobe softdog\
                """));
        }
        if (observations.host().watchdog() == WatchdogDevice.FORBIDDEN) {
            evidence.add("the owner of the data directory has no write permission on " + device);
        }
        if (observations.host().watchdog() == WatchdogDevice.ABSENT
                || observations.host().watchdog() == WatchdogDevice.FORBIDDEN) {
            remedy.add(new RemedyStep(
                    "on this host (replace postgres if the agent runs as another user)", """
                echo 'KERNEL=="watchdog", OWNER="postgres"' > /etc/udev/rules.d/61-watchdog.rules
                chown postgres %s\
                """.formatted(device)));
        }
    }
}
