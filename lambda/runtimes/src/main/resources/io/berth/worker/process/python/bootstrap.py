"""Starts a Python function. This file is compiled at every start, so it does nothing else."""

import os
import sys

if getattr(sys.flags, "safe_path", False):  # the function has set PYTHONSAFEPATH
    sys.path.insert(0, __file__.rpartition("/")[0])

if "_BERTH_SPARE" in os.environ:
    from awslambdaric.spare import await_function

    await_function()

# Monitoring agents find the runtime under this name in __main__.
import awslambdaric.__main__ as awslambdaricmain  # noqa: E402

if __name__ == "__main__":
    awslambdaricmain.main()
