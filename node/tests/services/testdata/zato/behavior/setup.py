raise SystemExit("scripts are not imported")
