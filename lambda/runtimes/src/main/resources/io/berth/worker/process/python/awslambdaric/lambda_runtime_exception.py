"""The module from which functions import FaultException."""

from . import FaultException

__all__ = ["FaultException"]
