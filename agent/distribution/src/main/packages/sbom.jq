# Turns Maven's SBOM of the dependencies into one of what is packed. Each line of $jars has a checksum, a path and the bundled libraries.

def library: split(":") as [$group, $name, $version]
    | {type: "library", $group, $name, $version, purl: "pkg:maven/\($group)/\($name)@\($version)"};

# The build changes some jars, so Maven's checksums do not apply.
def packed($known): [splits(" +")] as $line
    | ($known[$line[1]] // error("\($line[1]) is not among Maven's dependencies"))
    | .name as $own
    | .hashes = [{alg: "SHA-256", content: $line[0]}]
    | .evidence.occurrences = [{location: $line[1]}]
    | .components = ($line[2:] | unique | map(library | select(.name != $own)));

def java: {
    type: "platform",
    "bom-ref": "java-runtime",
    supplier: {name: $vendor},
    name: "openjdk",
    version: $java,
    description: "Java runtime with the modules \($runtime | capture("MODULES=\"(?<names>.*)\"").names)",
    licenses: [{expression: "GPL-2.0-only WITH Classpath-exception-2.0"}],
    purl: "pkg:generic/openjdk@\($java | @uri)",
    cpe: "cpe:2.3:a:oracle:openjdk:\($java | sub("[-+].*"; "")):*:*:*:*:*:*:*",
    evidence: {occurrences: [{location: "runtime"}]}
};

INDEX(.components[]; "lib/\(.name)-\(.version).jar") as $known
| INDEX(.dependencies[]; .ref) as $graph
| .metadata.component["bom-ref"] as $root
| .metadata.component |= {type, "bom-ref": $root, name: "regent", $version, licenses, purl: "pkg:generic/regent@\($version | @uri)"}
| .components = [($jars | rtrimstr("\n") | splits("\n") | packed($known)), java]
| INDEX(.components[], .metadata.component; .["bom-ref"]) as $listed
# A POM that only groups dependencies is replaced by them.
| def resolved: if $listed[.] then . else $graph[.].dependsOn[]? | resolved end;
.dependencies |= map(select($listed[.ref]) | .dependsOn = ([.dependsOn[]? | resolved] | unique))
| (.dependencies[] | select(.ref == $root).dependsOn) += ["java-runtime"]
