"""Writes the reference of the installed wheel into the folder that is named."""

import importlib
import inspect
import pkgutil
import sys
import warnings
from pathlib import Path

import pdoc
import pdoc.render
import quorate

modules = [importlib.import_module(found.name) for found in pkgutil.walk_packages(quorate.__path__, "quorate.")]
# Classes name their public module as their own. The texts of their fields are found only where they are written.
for module in modules:
    source = inspect.getsource(module) if str(module.__file__).endswith(".py") else ""
    for name, value in inspect.getmembers(module, inspect.isclass):
        if f"\nclass {name}(" in source or f"\nclass {name}:" in source:
            value.__module__ = module.__name__

# Modules are found twice, and annotations that cannot be evaluated are shown as they are written.
warnings.filterwarnings("ignore", "The module specification|Error parsing type annotation")
pdoc.render.configure(show_source=False)
pdoc.pdoc("quorate", *(module.__name__ for module in modules if "._" not in module.__name__), output_directory=Path(sys.argv[1]))
