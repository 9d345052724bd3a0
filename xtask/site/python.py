"""Generates the API reference of the installed wheel. Usage: python.py OUTPUT_FOLDER URL_OPTIONS_PAGE"""

import __future__

import importlib
import inspect
import pkgutil
import re
import sys
import warnings
from pathlib import Path
from types import ModuleType

import pdoc
import pdoc.render
import quorate

modules = [importlib.import_module(found.name) for found in pkgutil.walk_packages(quorate.__path__, "quorate.")]
# Classes set `__module__` to their public module, but pdoc finds field docstrings only in the defining module.
for module in modules:
    source = inspect.getsource(module) if str(module.__file__).endswith(".py") else ""
    for name, value in inspect.getmembers(module, inspect.isclass):
        if f"\nclass {name}(" in source or f"\nclass {name}:" in source:
            value.__module__ = module.__name__

# The extension module's type annotations exist only in its stub, so document the stub's classes and functions instead.
native = sys.modules["quorate._quorate"]
stub = ModuleType("quorate._stub")
sys.modules[stub.__name__] = stub
path = Path(quorate.__file__).with_name("_quorate.pyi")
source = path.read_text("utf-8")
source = source.replace("from _typeshed import", "from collections.abc import Mapping as")
source = re.sub(
    r"\bSupports(Index|Float)\b(?!.*\bfinal$)", lambda found: "int" if found[1] == "Index" else "float", source, flags=re.M
)
source = re.sub(
    r"def __new__\(cls(.*) -> \w+:",
    r"def __init__(self\1 -> None:",
    source.replace("def __new__(cls, /, *_args", "def _new(*_args"),
)
exec(compile(source, path, "exec", __future__.annotations.compiler_flag), vars(stub))
typed = {value: getattr(stub, name) for name, value in inspect.getmembers(native, callable) if hasattr(stub, name)}
for made in typed.values():
    members = vars(made).values() if inspect.isclass(made) else [made]
    for function in (getattr(member, "fget", getattr(member, "__func__", member)) for member in members):
        if inspect.isfunction(function):
            function.__annotations__ = inspect.get_annotations(function, eval_str=True)
for module in (module for module in modules if "._" not in module.__name__):
    for name, value in inspect.getmembers(module, lambda value: inspect.isclass(value) or inspect.isbuiltin(value)):
        if value in typed:
            made = typed[value]
            made.__module__, made.__name__, made.__qualname__ = module.__name__, name, name
            setattr(module, name, made)

# pdoc omits what a class inherits from a private module, and the clients inherit their command methods.
for module in (sys.modules["quorate.aio"], sys.modules["quorate.blocking"]):
    for client in (module.Redis, module.Session, module.Batch):
        for name, method in inspect.getmembers(client, inspect.isfunction):
            if not name.startswith("_"):
                setattr(client, name, method)

quorate.__doc__ = f"{inspect.getdoc(quorate)}\n\n{Path(sys.argv[2]).read_text('utf-8')}"

# Expected warnings: modules are found twice, inherited fields have no source, and some annotations stay unevaluated.
warnings.filterwarnings("ignore", "The module specification|Error parsing type annotation|Cannot determine where")
pdoc.render.configure(show_source=False)
pdoc.pdoc(
    "quorate", *(module.__name__ for module in modules if "._" not in module.__name__), output_directory=Path(sys.argv[1])
)
