"""Runs the tests. The arguments are unittest's, such as `-k killed`."""

import sys
import unittest

from ..command import ROOT

folders = ["--start-directory", f"{ROOT}/deploy/delivery/tests", "--top-level-directory", f"{ROOT}/deploy"]
unittest.main(module=None, argv=["tests", "discover", "--verbose", *folders, *sys.argv[1:]])
