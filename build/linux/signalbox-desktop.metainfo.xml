<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>internal.signalbox.desktop</id>
  <metadata_license>CC0-1.0</metadata_license>
  <project_license>Apache-2.0</project_license>
  <name>Signalbox</name>
  <summary>Manage Signalbox integration server clusters</summary>
  <summary xml:lang="de">Cluster der Integrations-Appliance Signalbox verwalten</summary>
  <description>
    <p>Manage all your Signalbox clusters in one window. See problems first, and view, edit or roll back any definition through any node.</p>
    <p xml:lang="de">Ein Fenster für alle Cluster von Signalbox: Was nicht stimmt, steht zuerst da, jedes Objekt lässt sich ansehen, ändern und zurücksetzen, und es ist gleich, welcher Knoten antwortet.</p>
  </description>
  <launchable type="desktop-id">signalbox-desktop.desktop</launchable>
  <icon type="stock">signalbox-desktop</icon>
  <categories>
    <category>System</category>
  </categories>
  <content_rating type="oars-1.1"/>
  <provides>
    <binary>signalbox-desktop</binary>
    <mediatype>x-scheme-handler/signalbox</mediatype>
  </provides>
</component>
