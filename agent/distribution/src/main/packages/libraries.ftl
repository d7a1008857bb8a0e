<#-- What is behind each jar: its licences, by their names at https://spdx.org/licenses, and where it comes from. -->
<#list dependencyMap as entry>
<#assign library = entry.getKey()>
${(library.artifactId + "-" + library.version)?right_pad(60)} ${entry.getValue()?join(" or ")?right_pad(50)} ${library.url!""}
</#list>
